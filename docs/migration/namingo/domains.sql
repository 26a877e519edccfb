-- Exports the domains of a Namingo database. See ../namingo.md.
SELECT d.name, concat('D', d.id, '-', @roid) AS roid, sponsor.clid AS sponsor, creator.clid AS creator, d.crdate AS created_at,
       updater.clid AS updater, d.lastupdate AS updated_at, d.trdate AS transferred_at, d.exdate AS expires_at, holder.identifier AS registrant,
       (SELECT group_concat(c.identifier ORDER BY m.id SEPARATOR ';') FROM domain_contact_map m JOIN contact c ON c.id = m.contact_id
        WHERE m.domain_id = d.id AND m.type = 'admin') AS contact_admin,
       (SELECT group_concat(c.identifier ORDER BY m.id SEPARATOR ';') FROM domain_contact_map m JOIN contact c ON c.id = m.contact_id
        WHERE m.domain_id = d.id AND m.type = 'tech') AS contact_tech,
       (SELECT group_concat(c.identifier ORDER BY m.id SEPARATOR ';') FROM domain_contact_map m JOIN contact c ON c.id = m.contact_id
        WHERE m.domain_id = d.id AND m.type = 'billing') AS contact_billing,
       (SELECT group_concat(h.name ORDER BY h.name SEPARATOR ';') FROM domain_host_map m JOIN host h ON h.id = m.host_id
        WHERE m.domain_id = d.id) AS name_servers,
       (SELECT group_concat(concat_ws(' ', k.keytag, k.alg, k.digesttype, k.digest) ORDER BY k.id SEPARATOR ';') FROM secdns k
        WHERE k.domain_id = d.id) AS ds,
       (SELECT group_concat(s.status ORDER BY s.status SEPARATOR ';') FROM domain_status s WHERE s.domain_id = d.id) AS statuses,
       if(d.rgpstatus IN ('addPeriod', 'autoRenewPeriod', 'renewPeriod', 'transferPeriod'), d.rgpstatus, NULL) AS grace,
       if(d.rgpstatus IN ('redemptionPeriod', 'pendingRestore', 'pendingDelete'), d.rgpstatus, NULL) AS deletion_phase,
       CASE d.rgpstatus
         WHEN 'redemptionPeriod' THEN d.delTime + INTERVAL @redemption_days DAY
         WHEN 'pendingRestore' THEN d.resTime + INTERVAL 7 DAY
         WHEN 'pendingDelete' THEN d.delTime + INTERVAL @redemption_days + @pending_delete_days DAY
       END AS phase_ends_at,
       if(d.rgpstatus = 'pendingRestore', d.resTime, NULL) AS restore_requested_at,
       if(d.rgpstatus = 'pendingRestore', d.delTime + INTERVAL @redemption_days DAY, NULL) AS redemption_ends_at,
       concat('pending, ', sponsor.clid, ' to ', gaining.clid) AS transfer, if(gaining.id, d.redate, NULL) AS transfer_requested_at,
       if(gaining.id, d.acdate, NULL) AS transfer_act_at, if(gaining.id, d.transfer_exdate, NULL) AS transfer_expires_at
FROM domain d
JOIN registrar sponsor ON sponsor.id = d.clid
LEFT JOIN registrar creator ON creator.id = d.crid
LEFT JOIN registrar updater ON updater.id = d.upid
LEFT JOIN registrar gaining ON gaining.id = d.reid AND d.trstatus = 'pending'
LEFT JOIN contact holder ON holder.id = d.registrant
ORDER BY d.name;
