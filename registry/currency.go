package registry

import "strings"

// currencyCodes are the currencies of ISO 4217 that are in use, without its funds and metals, and
// without STN, which the rules of EN 16931 do not know. Apply reads this list and the one in UnitOf,
// so a change of either needs a feature level.
const currencyCodes = "AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BHD BIF BMD BND BOB BRL BSD BTN BWP BYN BZD CAD CDF CHF CLP CNY COP CRC CUP CVE CZK " +
	"DJF DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GNF GTQ GYD HKD HNL HTG HUF IDR ILS INR IQD IRR ISK JMD JOD JPY " +
	"KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL LYD MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MYR MZN " +
	"NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP PKR PLN PYG QAR RON RSD RUB RWF SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP SVC SYP SZL " +
	"THB TJS TMT TND TOP TRY TTD TWD TZS UAH UGX USD UYU UZS VED VES VND VUV WST XAF XCD XCG XOF XPF YER ZAR ZMW ZWG"

// CheckCurrency refuses a code that is not on the list of ISO 4217.
func CheckCurrency(code string) error {
	if len(code) != 3 || strings.Contains(code, " ") || !strings.Contains(currencyCodes, code) {
		return &Error{Code: CodeParameterPolicy, Field: "currency", Value: code,
			Reason: "invoices can have no such currency; give the three capital letters of one that ISO 4217 lists as in use, such as EUR or JPY"}
	}
	return nil
}

// UnitOf returns the unit that ISO 4217 gives a currency. An unknown one has hundredths.
func UnitOf(currency string) Unit {
	switch currency {
	case "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "VND", "VUV", "XAF", "XOF", "XPF":
		return WholeAmounts
	case "BHD", "IQD", "JOD", "KWD", "LYD", "OMR", "TND":
		return Thousandths
	default:
		return Hundredths
	}
}
