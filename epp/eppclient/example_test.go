package eppclient_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
)

// register logs in, and tries to register the same name twice.
func register(ctx context.Context, cfg eppclient.Config, id, password string) error {
	client, err := eppclient.Dial(ctx, cfg)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	if err := client.Login(ctx, id, password); err != nil {
		return err
	}
	create := &eppxml.DomainCreate{Name: "shop.example", AuthInfo: &eppxml.AuthInfo{}}
	for _, transaction := range []string{"first-try", "second-try"} {
		// Do returns a refusal as an answer. Must would make it a *RefusedError.
		response, err := client.Do(ctx, create, transaction)
		if err != nil {
			return err
		}
		fmt.Println(response.ClTRID, response.Code())
	}
	_, err = client.Must(ctx, &eppxml.Logout{}, "logout")
	return err
}

// This registers a name at a registry on this machine. Run it with "go test ./epp/eppclient".
func Example() {
	ctx := context.Background()
	err := withRegistry(ctx, func(dev *devcluster.Info) error {
		registrar := dev.Registrars[0]
		tlsConfig, err := eppclient.LoadTLS(dev.CA, registrar.Cert, registrar.Key)
		if err != nil {
			return err
		}
		cfg := eppclient.Config{Address: dev.Nodes[0].EPP, TLS: tlsConfig, Timeout: time.Minute}
		return register(ctx, cfg, registrar.ID, registrar.Password)
	})
	if err != nil {
		fmt.Println(err)
	}
	// Output:
	// first-try 1000
	// second-try 2302
}

// withRegistry runs "cadastre dev" during the call. A real registry gives you the address, the
// certificates and the password instead.
func withRegistry(ctx context.Context, call func(*devcluster.Info) error) error {
	dir, err := os.MkdirTemp("", "eppclient")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	cfg := devcluster.Config{Dir: filepath.Join(dir, "dev"), Args: []string{"--nodes", "1"}}
	if cfg.Binary, err = devcluster.Build(ctx, dir); err != nil {
		return err
	}
	var releasePorts func()
	if cfg.BasePort, err = devcluster.ReserveBasePort(func(release func()) { releasePorts = release }); err != nil {
		return err
	}
	defer releasePorts()
	cluster, err := devcluster.Start(ctx, cfg)
	if err != nil {
		return err
	}
	dev, err := cluster.Info()
	if err == nil {
		err = call(dev)
	}
	return errors.Join(err, cluster.Stop())
}
