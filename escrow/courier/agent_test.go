package courier_test

import (
	"bytes"
	"crypto/ed25519"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ProtonMail/go-crypto/openpgp"
	"github.com/ProtonMail/go-crypto/openpgp/armor"
	"github.com/ProtonMail/go-crypto/openpgp/packet"
	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"cadastre/escrow/sealed"
	"cadastre/registry"
)

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// agent is an escrow agent's SFTP server and ICANN's interface on 127.0.0.1, with the keys of both
// sides.
type agent struct {
	t *testing.T
	// dir has what was uploaded, keys the files agent.asc, registry.asc, ssh and the passwords.
	dir, keys string
	recipient registry.EscrowRecipient
	icann     *httptest.Server
	// hook hears of each event, and may make it fail or last.
	hook atomic.Pointer[func(event string) error]

	mu sync.Mutex
	// named are the files in the order in which they got their names, reports what ICANN accepted
	// by path.
	named   []string
	reports map[string]string
}

// resultCode, from a hook, is ICANN's answer.
type resultCode int

func (c resultCode) Error() string { return fmt.Sprint("code ", int(c)) }

// errSwallow, from a hook, has a write acknowledged and lost.
var errSwallow = errors.New("swallowed")

func newAgent(t *testing.T) *agent {
	a := &agent{t: t, dir: t.TempDir(), keys: t.TempDir(), reports: map[string]string{}}
	host, user := newSSHKey(a.key("host")), newSSHKey(a.key("ssh"))
	newPGPKey(a.key("registry.asc"), &packet.Config{})
	check(os.WriteFile(a.key("example"), []byte("sesame\r\n"), 0o600))
	config := &ssh.ServerConfig{PublicKeyCallback: func(c ssh.ConnMetadata, key ssh.PublicKey) (*ssh.Permissions, error) {
		if c.User() != "registry" || !bytes.Equal(key.Marshal(), user.PublicKey().Marshal()) {
			return nil, errors.New("unknown")
		}
		return &ssh.Permissions{}, a.event("login")
	}}
	config.AddHostKey(host)
	listener := must((&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0"))
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go a.serve(conn, config)
		}
	}()
	a.icann = httptest.NewServer(a)
	t.Cleanup(func() { _ = listener.Close(); a.icann.Close() })
	a.recipient = registry.EscrowRecipient{
		Type: registry.DepositFull, To: "sftp://registry@" + listener.Addr().String() + "/in/",
		HostKey: string(ssh.MarshalAuthorizedKey(host.PublicKey())), PGPKey: newPGPKey(a.key("agent.asc"), &packet.Config{}),
	}
	return a
}

func (a *agent) key(name string) string { return filepath.Join(a.keys, name) }

func newSSHKey(file string) ssh.Signer {
	_, key, err := ed25519.GenerateKey(nil)
	check(err)
	check(os.WriteFile(file, pem.EncodeToMemory(must(ssh.MarshalPrivateKey(key, ""))), 0o600))
	return must(ssh.NewSignerFromKey(key))
}

// newPGPKey writes the private key and returns the public one, which asks for no compression.
func newPGPKey(file string, config *packet.Config) string {
	config.Algorithm = packet.PubKeyAlgoEdDSA
	entity := must(openpgp.NewEntity(filepath.Base(file), "", "escrow@example.com", config))
	var private, public bytes.Buffer
	text := must(armor.Encode(&public, openpgp.PublicKeyType, nil))
	check(errors.Join(entity.SerializePrivate(&private, config), entity.Serialize(text), text.Close()))
	check(os.WriteFile(file, private.Bytes(), 0o600))
	return public.String()
}

func (a *agent) on(hook func(event string) error) { a.hook.Store(&hook) }

// at has a hook hear of the events that begin so.
func (a *agent) at(event string, do func() error) {
	a.on(func(happens string) error {
		if strings.HasPrefix(happens, event) {
			return do()
		}
		return nil
	})
}

func (a *agent) event(name string) error {
	if hook := a.hook.Load(); hook != nil && *hook != nil {
		return (*hook)(name)
	}
	return nil
}

// around does something between two events.
func (a *agent) around(name string, do func() error) error {
	if err := a.event("before " + name); err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	return a.event("after " + name)
}

func (a *agent) serve(conn net.Conn, config *ssh.ServerConfig) {
	defer func() { _ = conn.Close() }()
	if a.event("connect") != nil {
		return
	}
	_, channels, requests, err := ssh.NewServerConn(conn, config)
	if err != nil {
		return
	}
	go ssh.DiscardRequests(requests)
	for wish := range channels {
		channel, requests, err := wish.Accept()
		if err != nil {
			return
		}
		if request := <-requests; request != nil && request.Reply(request.Type == "subsystem", nil) == nil {
			_ = sftp.NewRequestServer(channel, sftp.Handlers{FilePut: a, FileCmd: a, FileList: a}).Serve()
		}
	}
}

func (a *agent) path(remote string) string {
	return filepath.Join(a.dir, strings.TrimPrefix(remote, "/in"))
}

// ending tells signatures from parts.
func ending(name string) string { return strings.Split(filepath.Base(name)+".", ".")[1] }

type upload struct {
	*os.File
	agent *agent
}

func (u upload) WriteAt(p []byte, offset int64) (int, error) {
	err := u.agent.around("write "+ending(u.Name()), func() error { _, err := u.File.WriteAt(p, offset); return err })
	if errors.Is(err, errSwallow) {
		err = nil
	}
	return len(p), err
}

func (a *agent) Filewrite(r *sftp.Request) (io.WriterAt, error) {
	if !strings.HasSuffix(r.Filepath, ".part") {
		a.t.Errorf("%s has its name before it is whole", r.Filepath)
	}
	f, err := os.Create(a.path(r.Filepath))
	return upload{f, a}, err
}

func (a *agent) Filecmd(r *sftp.Request) error {
	if r.Method == "Remove" {
		return a.around("remove", func() error { return os.Remove(a.path(r.Filepath)) })
	}
	return a.around("rename "+ending(r.Target), func() error {
		a.mu.Lock()
		defer a.mu.Unlock()
		err := os.Rename(a.path(r.Filepath), a.path(r.Target))
		if err == nil {
			a.named = append(a.named, filepath.Base(r.Target))
		}
		return err
	})
}

type listed []fs.FileInfo

func (l listed) ListAt(into []fs.FileInfo, offset int64) (int, error) {
	if offset >= int64(len(l)) {
		return 0, io.EOF
	}
	return copy(into, l[offset:]), nil
}

func (a *agent) Filelist(r *sftp.Request) (sftp.ListerAt, error) {
	if err := a.event(strings.ToLower(r.Method)); err != nil {
		return nil, err
	}
	if r.Method != "List" {
		info, err := os.Stat(a.path(r.Filepath))
		return listed{info}, err
	}
	var all listed
	for _, name := range a.files("*") {
		if info, err := os.Stat(a.path(name)); err == nil {
			all = append(all, info)
		}
	}
	return all, nil
}

func (a *agent) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if user, password, _ := r.BasicAuth(); user != "example_ry" || password != "sesame" || r.Method != http.MethodPut {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	err := a.around("report", func() error {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.reports[r.URL.Path] = string(body)
		return nil
	})
	code := resultCode(1000)
	if errors.As(err, &code) {
		w.WriteHeader(http.StatusBadRequest)
	} else if err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	_, _ = fmt.Fprintf(w, `<response xmlns="urn:ietf:params:xml:ns:iirdea-1.0"><result code="%d"><msg>So it is.</msg></result></response>`, int(code))
}

func (a *agent) files(pattern string) []string { return must(fs.Glob(os.DirFS(a.dir), pattern)) }

// report returns what ICANN has of a day.
func (a *agent) report(date string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.reports["/report/registry-escrow-report/example/"+strings.ReplaceAll(date, "-", "")+"00000"]
}

// arrived wants these deposits of one part, and nothing else, to have got their names since it was
// last called, and returns their XML.
func (a *agent) arrived(names ...string) (deposits []string) {
	a.t.Helper()
	a.mu.Lock()
	named := a.named
	a.named = nil
	a.mu.Unlock()
	var want []string
	for _, name := range names {
		want = append(want, name+".sig", name+".ryde")
	}
	if !slices.Equal(named, want) {
		a.t.Fatalf("arrived: %q, want %q", named, want)
	}
	for _, name := range names {
		deposits = append(deposits, a.open(name))
	}
	return deposits
}

// open checks the signature of each part, joins them and decrypts.
func (a *agent) open(parts ...string) string {
	var message, deposit bytes.Buffer
	for _, name := range parts {
		part := must(os.ReadFile(a.path(name + ".ryde")))
		check(sealed.CheckSignature(bytes.NewReader(part), bytes.NewReader(must(os.ReadFile(a.path(name+".sig")))), must(sealed.ReadKeys(a.key("registry.asc")))))
		message.Write(part)
	}
	check(sealed.Unpack(&message, must(sealed.ReadKeys(a.key("agent.asc"))), func(_ string, r io.Reader) error { _, err := deposit.ReadFrom(r); return err }))
	return deposit.String()
}

// lint has xmllint hold deposits and reports to their schemas.
func lint(t *testing.T, documents ...string) {
	t.Helper()
	const schema = "../../../shared/reference/vectors/xsd/all-rde.xsd"
	if _, err := os.Stat(schema); err != nil {
		t.Log("SKIPPED: this checkout lacks the schemas and examples of deposits (../shared/reference/vectors)")
		return
	}
	if _, err := exec.LookPath("xmllint"); err != nil {
		t.Log("SKIPPED: xmllint is not installed (Debian: libxml2-utils)")
		return
	}
	args, dir := []string{"--noout", "--schema", schema}, t.TempDir()
	for i, text := range documents {
		args = append(args, filepath.Join(dir, fmt.Sprint(i, ".xml")))
		check(os.WriteFile(args[len(args)-1], []byte(text), 0o600))
	}
	if out, err := exec.CommandContext(t.Context(), "xmllint", args...).CombinedOutput(); err != nil {
		t.Errorf("xmllint: %v\n%.2000s", err, out)
	}
}
