package offsite

import "encoding/json"

// asLevel9Wrote returns a recovery file as release 0.6.0 spelled it. That release also read a file
// whose members a program had sorted or whose characters it had escaped, so such files may be in a
// safe. This struct is a copy of that release's, and never changes.
func asLevel9Wrote(stored []byte) ([]byte, error) {
	var file struct {
		Format    int      `json:"cadastre_recovery_file"`
		ClusterID string   `json:"cluster_id"`
		Secrets   []string `json:"secrets"`
		Storage   struct {
			Destination string `json:"destination"`
			Login       string `json:"login,omitempty"`
			HostKey     string `json:"host_key,omitempty"`
		} `json:"storage"`
		CA          map[string]string `json:"ca"`
		Authorities []struct {
			Certificate string `json:"certificate"`
			Until       string `json:"until,omitempty"`
		} `json:"authorities"`
		Registry    string             `json:"registry"`
		Attachments map[string]*string `json:"attachments,omitempty"`
		SHA256      string             `json:"sha256"`
	}
	if err := json.Unmarshal(stored, &file); err != nil {
		return nil, err
	}
	return json.Marshal(file)
}
