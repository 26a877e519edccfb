package workbook

import (
	"archive/zip"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
)

// The places of the parts in the archive, as all known programs write them (ECMA-376 part 1).
const (
	workbookPath = "xl/workbook.xml"
	stylesPath   = "xl/styles.xml"
	textsPath    = "xl/sharedStrings.xml"
)

// parts are the XML documents in the archive of a workbook.
type parts struct{ archive *zip.Reader }

// sheetPart says where the cells of a sheet are.
type sheetPart struct{ name, path string }

// find returns nil if there is no such part.
func (p parts) find(name string) *zip.File {
	for _, part := range p.archive.File {
		if strings.EqualFold(strings.ReplaceAll(part.Name, `\`, "/"), name) {
			return part
		}
	}
	return nil
}

func (p parts) open(name string, limit partLimit) (io.ReadCloser, error) {
	part := p.find(name)
	if part == nil {
		return nil, fmt.Errorf("it lacks %s", name)
	}
	if err := limit.check(part); err != nil {
		return nil, err
	}
	return part.Open()
}

func (p parts) decode(name string, into any) error {
	content, err := p.open(name, partLimit{maxWholePartBytes, maxWholePartElements})
	if err != nil {
		return damaged(err)
	}
	defer func() { _ = content.Close() }() // only read
	err = xml.NewTokenDecoder(newPartReader(name, content)).Decode(into)
	if err != nil {
		return damaged(err)
	}
	return nil
}

// errEnough ends eachToken early, without an error.
var errEnough = errors.New("enough was read")

// eachToken calls fn for the tokens of a part. Unlike Excelize, it fails where the XML is broken.
func (p parts) eachToken(ctx context.Context, name string, limit partLimit, fn func(xml.Token) error) error {
	content, err := p.open(name, limit)
	if err != nil {
		return damaged(err)
	}
	defer func() { _ = content.Close() }() // only read
	tokens := newPartReader(name, content)
	for ctx.Err() == nil {
		token, err := tokens.Token()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return damaged(err)
		}
		err = fn(token)
		if errors.Is(err, errEnough) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}

// bookPart is the main part of a workbook.
type bookPart struct {
	path   string
	Sheets []struct {
		Name     string `xml:"name,attr"`
		Relation string `xml:"id,attr"`
	} `xml:"sheets>sheet"`
	Calculation struct {
		IsDue string `xml:"fullCalcOnLoad,attr"`
	} `xml:"calcPr"`
}

func (p parts) readBook() (*bookPart, error) {
	book := &bookPart{path: workbookPath}
	if p.find(book.path) == nil {
		ofArchive, _ := p.relations("") // an archive without them is no workbook
		for _, r := range ofArchive {
			if strings.HasSuffix(r.Type, "/officeDocument") && path.Dir(r.Target) == "xl" && path.Ext(r.Target) == ".xml" {
				book.path = r.Target
			}
		}
	}
	if p.find(book.path) == nil {
		return nil, errors.New("the file is a ZIP archive or a spreadsheet of another format: save the sheet as .xlsx or CSV, or unpack the archive")
	}
	return book, p.decode(book.path, book)
}

// sheets returns all of them, hidden ones too, in the order of their tabs.
func (p parts) sheets() ([]sheetPart, error) {
	book, err := p.readBook()
	if err != nil {
		return nil, err
	}
	relations, err := p.relations(book.path)
	if err != nil {
		return nil, err
	}
	paths := map[string]string{}
	for _, r := range relations {
		paths[r.ID] = r.Target
	}
	var sheets []sheetPart
	for _, sheet := range book.Sheets {
		sheets = append(sheets, sheetPart{sheet.Name, paths[sheet.Relation]})
	}
	return sheets, nil
}

type relation struct {
	ID     string `xml:"Id,attr"`
	Type   string `xml:"Type,attr"`
	Target string `xml:"Target,attr"`
}

func relationsPath(of string) string {
	dir, name := path.Split(of)
	return dir + "_rels/" + name + ".rels"
}

// relations returns those of a part, or with "" those of the archive. Their targets are whole paths.
func (p parts) relations(of string) ([]relation, error) {
	var list struct {
		Relations []relation `xml:"Relationship"`
	}
	err := p.decode(relationsPath(of), &list)
	if err != nil {
		return nil, err
	}
	for i, r := range list.Relations {
		target, isAbsolute := strings.CutPrefix(r.Target, "/")
		if !isAbsolute {
			target = path.Join(path.Dir(of), target)
		}
		list.Relations[i].Target = target
	}
	return list.Relations, nil
}

// hasValues reports whether a sheet has more than empty cells with formats.
func (p parts) hasValues(ctx context.Context, sheetPath string) (bool, error) {
	isFilled := false
	err := p.eachToken(ctx, sheetPath, sheetLimit(), func(token xml.Token) error {
		start, isStart := token.(xml.StartElement)
		isFilled = isStart && (start.Name.Local == "v" || start.Name.Local == "is" || start.Name.Local == "f")
		if isFilled {
			return errEnough
		}
		return nil
	})
	return isFilled, err
}

func isTrue(value string) bool { return value == "1" || value == "true" }

func attribute(element xml.StartElement, name string) string {
	for _, a := range element.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}
