package console

import (
	"bytes"
	"io"

	"cadastre/internal/textfile"
)

// encodingField returns the field for choosing the character encoding of an uploaded list or table.
func encodingField() field {
	return field{Name: "encoding", Label: "Encoding of the file", Kind: fieldSelect, Options: []option{
		{"", "UTF-8 or UTF-16"}, {"windows-1252", "Western European (Windows-1252, ISO 8859-1)"}, {"iso-8859-15", "Western European (ISO 8859-15)"},
		{"cp850", "Western European (DOS)"}, {"macintosh", "Western European (Mac)"}, {"windows-1250", "Central European (Windows-1250)"},
		{"iso-8859-2", "Central European (ISO 8859-2)"}, {"windows-1257", "Baltic (Windows-1257)"}, {"windows-1251", "Cyrillic (Windows-1251)"},
		{"koi8-r", "Cyrillic (KOI8-R)"}, {"windows-1253", "Greek (Windows-1253)"}, {"windows-1254", "Turkish (Windows-1254)"},
		{"windows-1255", "Hebrew (Windows-1255)"}, {"windows-1256", "Arabic (Windows-1256)"}, {"windows-874", "Thai (Windows-874)"},
		{"windows-1258", "Vietnamese (Windows-1258)"}, {"gb18030", "Simplified Chinese (GB 18030, GBK)"}, {"big5", "Traditional Chinese (Big5)"},
		{"shift_jis", "Japanese (Shift JIS)"}, {"euc-kr", "Korean (EUC-KR)"},
	}}
}

// uploadedText decodes an uploaded file from the encoding that was chosen in the form.
func (req *request) uploadedText(content []byte) (io.Reader, error) {
	text, err := textfile.ChosenReader(bytes.NewReader(content), req.value("encoding"))
	if err != nil {
		return nil, invalid("encoding", upperFirst(err.Error()))
	}
	return text, nil
}
