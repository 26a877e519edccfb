package registry

import "time"

// TrademarkList names a list of the Trademark Clearinghouse (RFC 9361). The values are stored.
type TrademarkList string

// The lists.
const (
	// ClaimsList has the labels that need a claims notice, each with its lookup key.
	ClaimsList TrademarkList = "dnl"
	// SunriseList has the labels for which somebody has a signed mark.
	SunriseList TrademarkList = "surl"
	// RevokedMarks has the ids of revoked signed marks.
	RevokedMarks TrademarkList = "smdrl"
	// RevokedSigners has the serial numbers of revoked certificates of validators, in hexadecimal.
	RevokedSigners TrademarkList = "crl"
)

// TrademarkLists returns all lists.
func TrademarkLists() []TrademarkList {
	return []TrademarkList{RevokedSigners, RevokedMarks, ClaimsList, SunriseList}
}

// Title returns the name of the list for people.
func (l TrademarkList) Title() string {
	switch l {
	case ClaimsList:
		return "claims list"
	case SunriseList:
		return "sunrise list"
	case RevokedMarks:
		return "list of revoked marks"
	case RevokedSigners:
		return "list of revoked certificates"
	}
	return string(l)
}

// TrademarkEntry is a line of a list.
type TrademarkEntry struct {
	Key string
	// LookupKey is only in the claims list.
	LookupKey string
	ListedAt  time.Time
}

// TrademarkListState describes the copy that the registry has of a list.
type TrademarkListState struct {
	// CreatedAt is when its issuer made the last file that was loaded completely; zero if there was
	// none. LoadedEntries is the length of that file.
	CreatedAt, LoadedAt time.Time
	LoadedEntries       uint64
	IsSigned            bool
	// Entries is the number of entries that the state has now.
	Entries uint64
	// Load is the index of the log entry that began the load that is under way, 0 if there is none.
	Load uint64
	// FetchedAt is when a node last loaded a download.
	FetchedAt time.Time
	DeliveryFailures
}

// DeliveryFailures counts the exchanges with the clearinghouse that have failed in a row.
type DeliveryFailures struct {
	Failures uint32
	Problem  ClearinghouseProblem
	RetryAt  time.Time
}

// ClearinghouseProblem is the reason why an exchange failed. Stored and append-only.
type ClearinghouseProblem uint8

// The problems.
const (
	ClearinghouseUnreachable ClearinghouseProblem = iota + 1
	ClearinghouseLogin
	ClearinghouseAnswer
	ClearinghouseSignature
	ClearinghouseBroken
	ClearinghouseShrunken
	ClearinghouseNoAuthority
	ClearinghouseLostFile
	ClearinghouseExpiredCRL

	LastClearinghouseProblem = ClearinghouseExpiredCRL
)

// String returns the problem in words, "" for none.
func (p ClearinghouseProblem) String() string {
	texts := [...]string{
		"",
		"the clearinghouse cannot be reached, or does not answer in time",
		"the node has no login for the clearinghouse, or that is refused",
		"the clearinghouse answers with an error",
		"the signature of the download is wrong, or the node cannot read the key for it",
		"the download is broken",
		"the download is older or much shorter than the list that is loaded",
		"the certificate of the clearinghouse's CA is not loaded",
		"the clearinghouse does not know the file that it has taken",
		"the download is the CRL that is loaded, and its successor is overdue",
	}
	if int(p) < len(texts) {
		return texts[p]
	}
	return "unknown"
}

// SignedMark holds what the rules need of a mark whose signature is right (RFC 7848).
type SignedMark struct {
	ID                  string
	NotBefore, NotAfter time.Time
	Labels              []string
	// SignerSerial is the serial number of the validator's certificate. SignerNotBefore and
	// SignerNotAfter bound the time in which both that certificate and its CA's certificate are
	// valid.
	SignerSerial                    string
	SignerNotBefore, SignerNotAfter time.Time
	// AuthoritySHA256 is the digest of the CA's certificate.
	AuthoritySHA256 []byte
	Content         MarkContent
}

// MarkContent is the mark within a signed mark. It can hold personal data.
type MarkContent struct {
	Name string
	// Document is the mark element of mark-1.0, in XML.
	Document []byte
}

// LordnKind names a series of reports to the clearinghouse, and is the end of the address to which
// they are sent. LORDN is the list of registered domain names of RFC 9361. The values are stored.
type LordnKind string

// The kinds. Those with QLP are for a qualified launch program.
const (
	LordnSunrise    LordnKind = "sunrise"
	LordnClaims     LordnKind = "claims"
	LordnSunriseQLP LordnKind = "sunrise/qlp"
	LordnClaimsQLP  LordnKind = "claims/qlp"
)

// IsClaims reports whether the lines of the kind are about notices, and not about marks.
func (k LordnKind) IsClaims() bool { return k == LordnClaims || k == LordnClaimsQLP }

// These are the values that RFC 9361 prescribes in a report in place of an id.
const (
	// RecentlyListed replaces the id of a claims notice, for a label that was listed too recently
	// to need a notice.
	RecentlyListed = "recent-dnl-insertion"
	// NoSignedMark replaces the id of a signed mark, for a name of a qualified launch that came
	// without a mark.
	NoSignedMark = "99999-99999"
)

// TrademarkProof is the signed mark or the claims notice on which a name was given.
type TrademarkProof struct {
	Kind LordnKind
	ID   string
	// AcceptedAt is when the claims notice was accepted.
	AcceptedAt time.Time
}

// SignedMarkID returns the id of the signed mark, or "" if the proof is nil or is no signed mark.
func (p *TrademarkProof) SignedMarkID() string {
	if p == nil || p.Kind.IsClaims() || p.ID == NoSignedMark {
		return ""
	}
	return p.ID
}

// LordnStage tells how far the report of a registration has come. The values are stored.
type LordnStage uint8

// The stages. A line that the clearinghouse has accepted is forgotten.
const (
	LordnWaiting LordnStage = 1
	LordnInFile  LordnStage = 2
	// LordnRejected lines wait for an operator.
	LordnRejected LordnStage = 3
)

// LordnLine is a registration that the clearinghouse is to be told of.
type LordnLine struct {
	ROID      ROID
	Name      DomainName
	Registrar RegistrarID
	Proof     TrademarkProof
	// AppliedAt is zero if the name was registered at once.
	RegisteredAt, AppliedAt time.Time
	// IANAID is fixed when the line goes into a file, so that the file never changes.
	IANAID uint32
	// Code is the clearinghouse's result for a line that it rejected or warned of.
	Code uint32
}

// LordnSeries is the state of the reports of one kind for a TLD. It has at most one open file.
type LordnSeries struct {
	TLD  DomainName
	Kind LordnKind
	// These count the lines in each stage, and the lines that were accepted or dismissed and so
	// have left the series.
	Waiting, InFile, Rejected, Accepted, Dismissed uint64
	// FileAt is the creation time of the last file, by which the clearinghouse recognises it.
	FileAt time.Time
	// LogPath is where the clearinghouse's log of the open file will be. It is "" until the
	// clearinghouse has taken the file.
	LogPath string
	// NextAt is the earliest time for the next step.
	NextAt time.Time
	DeliveryFailures
	// Warned has the latest lines that were accepted with a warning.
	Warned []LordnLine
}

// IsDue reports whether a node should take the next step.
func (s *LordnSeries) IsDue(now time.Time) bool {
	return s.Waiting+s.InFile > 0 && !now.Before(s.NextAt) && !now.Before(s.RetryAt)
}

// Count returns a pointer to the field that counts the lines in a stage.
func (s *LordnSeries) Count(stage LordnStage) *uint64 {
	switch stage {
	case LordnWaiting:
		return &s.Waiting
	case LordnInFile:
		return &s.InFile
	default:
		return &s.Rejected
	}
}

// LordnBadRegistrar is the result for a line without a registrar's valid IANA ID.
const LordnBadRegistrar = 4602

// LordnResultText returns the meaning of a result code in the clearinghouse's log.
func LordnResultText(code uint32) string {
	if text, found := lordnResults[code]; found {
		return text
	}
	return "see RFC 9361 for this code"
}

var lordnResults = map[uint32]string{
	0:    "the file was rejected, and its log names no line",
	3601: "the notice was accepted after the registration",
	3602: "the line is in the file twice",
	3603: "the registration was reported before",
	3604: "the checksum of the notice is wrong",
	3605: "the notice had expired",
	3606: "the notice is for another label",
	3609: "the mark was not valid then",
	3610: "the report came more than 26 hours after the registration",
	3611: "the mark does not have the label",
	3612: "the clearinghouse does not know the mark",
	3613: "the mark had been revoked",
	3614: "the clearinghouse does not know the notice",
	3615: "the label had been listed for more than 24 hours",
	3616: "a claims registration came before the end of the sunrise",
	3617: "the clearinghouse has not approved the registrar",
	3618: "the registration lies outside the qualified launch",
	3619: "the notice was not valid when it was accepted",
	4501: "the line cannot be read",
	4601: "the name is not under this TLD",
	4602: "the registrar has no valid IANA ID",
	4603: "the registration lies in the future",
	4606: "the clearinghouse knows of no such phase of the TLD at that time",
	4607: "the application lies in the future",
	4608: "the application is later than the registration",
	4609: "the id of the notice cannot be read",
	4610: "the notice was accepted in the future",
	4611: "the label was never on the clearinghouse's lists",
}
