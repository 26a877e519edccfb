package dnswire

const (
	typeRRSIG = 46
	// In the data of an RRSIG record, the expiration, inception and key tag lie between sigTimes and
	// sigSigner, where the signer's name begins (RFC 4034 section 3.1).
	sigTimes, sigSigner = 8, 18
)

// Signatures returns the bytes of rrs that change when the records are signed again: the
// expiration, inception, key tag and signature of each RRSIG record. It returns nil if the records
// are malformed or include no RRSIG.
func Signatures(rrs []byte) (signatures []byte) {
	if !eachSignaturePart(rrs, func(part []byte) { signatures = append(signatures, part...) }) {
		return nil
	}
	return signatures
}

// WithSignatures returns a copy of rrs in which the bytes that Signatures extracts are replaced by
// signatures. It reports false if signatures has the wrong length or the records are malformed.
func WithSignatures(rrs, signatures []byte) ([]byte, bool) {
	out := append([]byte(nil), rrs...)
	size := 0
	isWellFormed := eachSignaturePart(out, func(part []byte) {
		copy(part, signatures[min(size, len(signatures)):])
		size += len(part)
	})
	if !isWellFormed || size == 0 || size != len(signatures) {
		return nil, false
	}
	return out, true
}

// eachSignaturePart calls fn with the parts of rrs that Signatures returns, and reports whether the
// records are well-formed.
func eachSignaturePart(rrs []byte, fn func(part []byte)) bool {
	for len(rrs) > 0 {
		r, rest, err := CutRecord(rrs)
		if err != nil {
			return false
		}
		rrs = rest
		if r.Type != typeRRSIG {
			continue
		}
		if len(r.Data) <= sigSigner {
			return false
		}
		signer, err := NameLen(r.Data[sigSigner:])
		if err != nil {
			return false
		}
		fn(r.Data[sigTimes:sigSigner])
		fn(r.Data[sigSigner+signer:])
	}
	return true
}
