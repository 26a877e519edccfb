-- Exports the contacts of a Namingo database. See ../namingo.md.
SELECT c.identifier AS id, concat('C', c.id, '-', @roid) AS roid, sponsor.clid AS sponsor, creator.clid AS creator, c.crdate AS created_at,
       updater.clid AS updater, c.lastupdate AS updated_at, c.trdate AS transferred_at,
       c.email, c.voice, c.voice_x AS voice_extension, c.fax, c.fax_x AS fax_extension,
       i.name AS name_int, i.org AS organization_int, i.street1 AS street1_int, i.street2 AS street2_int, i.street3 AS street3_int,
       i.city AS city_int, i.sp AS state_province_int, i.pc AS postal_code_int, i.cc AS country_code_int,
       l.name AS name_loc, l.org AS organization_loc, l.street1 AS street1_loc, l.street2 AS street2_loc, l.street3 AS street3_loc,
       l.city AS city_loc, l.sp AS state_province_loc, l.pc AS postal_code_loc, l.cc AS country_code_loc,
       -- Each address has flags for both forms. What any of them withholds is withheld in both.
       concat_ws(';',
         if('0' IN (i.disclose_name_int, i.disclose_name_loc, l.disclose_name_int, l.disclose_name_loc), 'name.int;name.loc', NULL),
         if('0' IN (i.disclose_org_int, i.disclose_org_loc, l.disclose_org_int, l.disclose_org_loc), 'org.int;org.loc', NULL),
         if('0' IN (i.disclose_addr_int, i.disclose_addr_loc, l.disclose_addr_int, l.disclose_addr_loc), 'addr.int;addr.loc', NULL),
         if(c.disclose_voice = '0', 'voice', NULL), if(c.disclose_fax = '0', 'fax', NULL), if(c.disclose_email = '0', 'email', NULL)) AS not_disclosed,
       CASE c.nin_type WHEN 'personal' THEN 'person' WHEN 'business' THEN 'organisation' END AS kind,
       -- Namingo does not say which country issued a number. That of the address stands for it.
       concat(CASE c.nin_type WHEN 'personal' THEN 'national' WHEN 'business' THEN 'company' ELSE 'other' END,
              ':', coalesce(i.cc, l.cc), ':', nullif(c.nin, '')) AS identity,
       (SELECT group_concat(s.status ORDER BY s.status SEPARATOR ';') FROM contact_status s WHERE s.contact_id = c.id) AS statuses,
       concat('pending, ', sponsor.clid, ' to ', gaining.clid) AS transfer,
       if(gaining.id, c.redate, NULL) AS transfer_requested_at, if(gaining.id, c.acdate, NULL) AS transfer_act_at
FROM contact c
JOIN registrar sponsor ON sponsor.id = c.clid
LEFT JOIN registrar creator ON creator.id = c.crid
LEFT JOIN registrar updater ON updater.id = c.upid
LEFT JOIN registrar gaining ON gaining.id = c.reid AND c.trstatus = 'pending'
LEFT JOIN contact_postalInfo i ON i.contact_id = c.id AND i.type = 'int'
LEFT JOIN contact_postalInfo l ON l.contact_id = c.id AND l.type = 'loc'
ORDER BY c.identifier;
