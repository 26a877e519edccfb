// Package offsite sends backups to a storage, and finds them again with the recovery file.
//
// Each voter writes chains of its own. A chain is a directory: its first copy has all rows, and each
// further copy adds the changes since. A copy exists once its manifest does, which is written last and
// lists all pieces that the copy needs. No object is ever changed.
//
//	CLUSTER/20270105T020000.000Z-n1-RANDOM/
//	  20270105T020000.000Z-000.manifest   signed by the node, then encrypted
//	  000-rows-0.age, 000-rows-1.age      a part of package backup, cut up and encrypted
//	  000-keys-0.age                      also erasures and settings; sent again when they change
//	  20270105T020500.000Z-001.manifest
//	  001-rows-0.age
//
// Start with sender.go for the way out, and with find.go for the way back.
package offsite
