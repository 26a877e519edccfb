-- Exports a FRED database as tables for "cadastre import csv". See ../fred.md.
--
--     psql -X -d fred -v delete_days=61 -f export.sql
--
-- It only reads, from one snapshot, and writes five files into the current directory.
-- delete_days is the number of days after its expiry at which FRED deletes a name.

\set ON_ERROR_STOP on
\set QUIET on
\encoding UTF8
BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
-- FRED stores times in UTC. An expiry is a day in the registry's own time zone.
SET LOCAL TIME ZONE 'UTC';
SET LOCAL DateStyle = 'ISO';
SELECT val AS day_zone FROM enum_parameters WHERE name = 'regular_day_procedure_zone' \gset

COPY (
  SELECT handle AS id, coalesce(nullif(organization, ''), name) AS name, email, url,
         street1, street2, street3, city, stateorprovince AS state_province, postalcode AS postal_code,
         country AS country_code, telephone AS phone, fax
  FROM registrar
  ORDER BY handle
) TO STDOUT (FORMAT csv, HEADER) \g registrars.csv

COPY (
  SELECT r.name AS id, r.roid, sponsor.handle AS sponsor, creator.handle AS creator, r.crdate AS created_at,
         updater.handle AS updater, o.update AS updated_at, o.trdate AS transferred_at,
         c.name, c.organization, c.street1, c.street2, c.street3, c.city, c.stateorprovince AS state_province,
         c.postalcode AS postal_code, c.country AS country_code, c.telephone AS voice, c.fax, c.email,
         concat_ws(';',
           CASE WHEN c.disclosename IS NOT TRUE THEN 'name.int;name.loc' END,
           CASE WHEN c.discloseorganization IS NOT TRUE THEN 'org.int;org.loc' END,
           CASE WHEN c.discloseaddress IS NOT TRUE THEN 'addr.int;addr.loc' END,
           CASE WHEN c.disclosetelephone IS NOT TRUE THEN 'voice' END,
           CASE WHEN c.disclosefax IS NOT TRUE THEN 'fax' END,
           CASE WHEN c.discloseemail IS NOT TRUE THEN 'email' END) AS not_disclosed,
         -- FRED does not say which country issued a number. That of the address stands for it.
         CASE t.type WHEN 'ICO' THEN 'company' WHEN 'PASS' THEN 'passport' WHEN 'RC' THEN 'national' WHEN 'OP' THEN 'national'
                     WHEN 'BIRTHDAY' THEN NULL ELSE 'other' END || ':' || c.country || ':' || nullif(c.ssn, '') AS identity,
         (SELECT string_agg(e.name, ';' ORDER BY e.name)
          FROM object_state s JOIN enum_object_states e ON e.id = s.state_id
          WHERE s.object_id = c.id AND s.valid_to IS NULL) AS statuses,
         c.notifyemail AS notify_email, c.vat, CASE WHEN t.type = 'BIRTHDAY' THEN c.ssn END AS birthday
  FROM contact c
  JOIN object_registry r ON r.id = c.id
  JOIN object o ON o.id = c.id
  JOIN registrar sponsor ON sponsor.id = o.clid
  JOIN registrar creator ON creator.id = r.crid
  LEFT JOIN registrar updater ON updater.id = o.upid
  LEFT JOIN enum_ssntype t ON t.id = c.ssntype
  ORDER BY r.name
) TO STDOUT (FORMAT csv, HEADER) \g contacts.csv

-- Several nssets can name one server, with different addresses. Here a host exists once. It belongs to
-- the registrar of the domain that it lies in, and has the addresses from that domain's own nsset:
-- nobody else's nsset can set them.
COPY (
  WITH used AS (
    SELECT DISTINCT ON (lower(h.fqdn)) lower(h.fqdn) AS name, string_to_array(lower(h.fqdn), '.') AS labels, h.nssetid
    FROM host h
    WHERE EXISTS (SELECT FROM domain d WHERE d.nsset = h.nssetid)
    ORDER BY lower(h.fqdn), h.nssetid
  )
  SELECT used.name, sponsor.handle AS sponsor, r.crdate AS created_at,
         (SELECT string_agg(DISTINCT host(a.ipaddr), ';')
          FROM host h JOIN host_ipaddr_map a ON a.hostid = h.id
          WHERE h.nssetid = parent.nsset AND lower(h.fqdn) = used.name) AS addresses
  FROM used
  LEFT JOIN LATERAL (
    SELECT d.id, d.nsset
    FROM generate_subscripts(used.labels, 1) AS first
    JOIN object_registry r ON r.type = 3 AND r.name = array_to_string(used.labels[first:], '.')
    JOIN domain d ON d.id = r.id
    ORDER BY first LIMIT 1
  ) AS parent ON true
  JOIN object_registry r ON r.id = coalesce(parent.id, used.nssetid)
  JOIN object o ON o.id = r.id
  JOIN registrar sponsor ON sponsor.id = o.clid
  ORDER BY used.name
) TO STDOUT (FORMAT csv, HEADER) \g hosts.csv

COPY (
  SELECT r.name, r.roid, sponsor.handle AS sponsor, creator.handle AS creator, r.crdate AS created_at,
         updater.handle AS updater, o.update AS updated_at, o.trdate AS transferred_at,
         d.exdate::timestamp AT TIME ZONE :'day_zone' AS expires_at, holder.name AS registrant,
         (SELECT string_agg(c.name, ';' ORDER BY c.name)
          FROM domain_contact_map m JOIN object_registry c ON c.id = m.contactid
          WHERE m.domainid = d.id AND m.role = 1) AS contact_admin,
         (SELECT string_agg(c.name, ';' ORDER BY c.name)
          FROM (SELECT contactid FROM nsset_contact_map WHERE nssetid = d.nsset
                UNION SELECT contactid FROM keyset_contact_map WHERE keysetid = d.keyset) AS m
          JOIN object_registry c ON c.id = m.contactid) AS contact_tech,
         (SELECT string_agg(h.fqdn, ';' ORDER BY h.fqdn) FROM host h WHERE h.nssetid = d.nsset) AS name_servers,
         (SELECT string_agg(concat_ws(' ', k.flags, k.protocol, k.alg, regexp_replace(k.key, '\s', '', 'g')), ';' ORDER BY k.id)
          FROM dnskey k WHERE k.keysetid = d.keyset) AS key,
         -- A name that left the zone after its expiry stays out of it: in redemption, or on hold if it must not be deleted.
         concat_ws(';', array_to_string(state.names, ';'), CASE WHEN lapsed AND kept THEN 'serverHold' END) AS statuses,
         CASE WHEN lapsed AND NOT kept THEN 'redemption' END AS deletion_phase,
         CASE WHEN lapsed AND NOT kept THEN (d.exdate + :delete_days)::timestamp AT TIME ZONE :'day_zone' END AS phase_ends_at
  FROM domain d
  JOIN object_registry r ON r.id = d.id
  JOIN object o ON o.id = d.id
  JOIN object_registry holder ON holder.id = d.registrant
  JOIN registrar sponsor ON sponsor.id = o.clid
  JOIN registrar creator ON creator.id = r.crid
  LEFT JOIN registrar updater ON updater.id = o.upid
  CROSS JOIN LATERAL (
    SELECT array_agg(e.name ORDER BY e.name) AS names,
           bool_or(e.name = 'outzoneUnguarded') AS lapsed, bool_or(e.name = 'serverDeleteProhibited') AS kept
    FROM object_state s JOIN enum_object_states e ON e.id = s.state_id
    WHERE s.object_id = d.id AND s.valid_to IS NULL
  ) AS state
  ORDER BY r.name
) TO STDOUT (FORMAT csv, HEADER) \g domains.csv

-- This file is for people: the states that were set by hand and have no exact equivalent, and those that
-- are to begin or end at a later time.
COPY (
  SELECT r.name, kind.name AS kind, e.name AS state, s.begins_at, s.ends_at
  FROM (SELECT object_id, state_id, NULL::timestamp AS begins_at, NULL::timestamp AS ends_at FROM object_state WHERE valid_to IS NULL
        UNION ALL
        SELECT object_id, state_id, valid_from, valid_to FROM object_state_request
        WHERE canceled IS NULL AND (valid_from > now() OR valid_to > now())) AS s
  JOIN enum_object_states e ON e.id = s.state_id
  JOIN object_registry r ON r.id = s.object_id AND r.erdate IS NULL
  JOIN (VALUES (1, 'contact'), (2, 'nsset'), (3, 'domain'), (4, 'keyset')) AS kind (type, name) ON kind.type = r.type
  WHERE s.begins_at IS NOT NULL OR e.manual AND (r.type IN (2, 4) OR e.name NOT IN (
    'serverDeleteProhibited', 'serverRenewProhibited', 'serverTransferProhibited', 'serverUpdateProhibited', 'serverOutzoneManual'))
  ORDER BY 2, 3, 1
) TO STDOUT (FORMAT csv, HEADER) \g review.csv

COMMIT;
