"""Data that an inexact copy changes: every type, large values and non-ASCII names. No drill writes to it.

Each `*_COPY` prints one copy in the form that `audit.Copy.parse` reads.
"""

# For `mariadbd --bootstrap`, which ends a statement at a line that ends with a semicolon. Galera would not replicate
# the rows outside InnoDB, so they are there before the data directory is copied.
MARIADB_TYPES: str = r"""SET NAMES utf8mb4;
CREATE DATABASE kinds CHARACTER SET utf8mb4;
USE kinds;
CREATE TABLE numeric_types (id int PRIMARY KEY, a tinyint, b smallint, c mediumint, d bigint unsigned,
    e decimal(65,30), f float, g double, h bit(64), i boolean);
INSERT INTO numeric_types VALUES
    (1, -128, -32768, 8388607, 18446744073709551615, 0.000000000000000000000000000001, 1234567, 0.1e0 + 0.2e0, ~0, 1),
    (2, 0, 0, 0, 0, -99999999999999999999999999999999999, 51.50735, 1.7976931348623157e308, b'101', 0),
    (3, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
CREATE TABLE time_types (id int PRIMARY KEY, a date, b time(6), c datetime(6), d timestamp(6) NULL, e year);
INSERT INTO time_types VALUES (1, '9999-12-31', '-838:59:59', '1000-01-01 00:00:00.000001', '2021-10-31 01:30:00.5',
    2155), (2, '0000-00-00', '00:00:00.000001', '0000-00-00 00:00:00', NULL, 0);
CREATE TABLE text_types (id int PRIMARY KEY, a char(8), b varchar(40), c tinytext, d text, e mediumtext, f longtext,
    g binary(4), h varbinary(8), i tinyblob, j blob, k mediumblob, l json, m inet4, n inet6, o uuid);
INSERT INTO text_types VALUES (1, 'ß ', 'Zürich 東京 🔥', '', 'a\tb\nc\\d''e', REPEAT('é', 70000), 'NULL', 0x00ff,
    0x5c00270a, 0x1a, 0xfffe, REPEAT(0x80, 70000), '{"k": [1.0, "ü"]}', '192.0.2.1', '2001:db8::1',
    '123e4567-e89b-12d3-a456-426614174000');
CREATE TABLE shapes (id int PRIMARY KEY, a geometry, b point, c linestring, d polygon, e multipoint,
    f multilinestring, g multipolygon, h geometrycollection);
SET @p = POINT(8.5417, 47.3769), @l = LINESTRING(POINT(0, 0), POINT(1, 0), POINT(0, 1), POINT(0, 0));
INSERT INTO shapes VALUES (1, @p, @p, @l, POLYGON(@l), MULTIPOINT(@p), MULTILINESTRING(@l), MULTIPOLYGON(POLYGON(@l)),
    GEOMETRYCOLLECTION(@p, @l));
CREATE TABLE choices (id int PRIMARY KEY, a enum('', 'grün', '2', '1'), b set('x', 'ü', '1'));
INSERT IGNORE INTO choices VALUES (1, 'grün', 'x,ü'), (2, 'not listed', ''), (3, 1, 4), (4, 4, 7);
CREATE TABLE encodings (id int PRIMARY KEY, a varchar(8) CHARACTER SET cp932, b varchar(8) CHARACTER SET latin1,
    c varchar(8) CHARACTER SET utf16);
INSERT INTO encodings VALUES (1, _cp932 0x8790ED40FA5C955C, _latin1 0x81e4ff, '🔥');
CREATE TABLE generated (id int PRIMARY KEY, a float, b double AS (a * 3) STORED, c int INVISIBLE DEFAULT 7);
INSERT INTO generated (id, a) VALUES (1, 1234567), (2, 51.50735);
CREATE TABLE versioned (id int PRIMARY KEY, a int) WITH SYSTEM VERSIONING;
INSERT INTO versioned VALUES (1, 1);
UPDATE versioned SET a = 2;
UPDATE versioned SET a = 3;
UPDATE versioned SET a = 4;
CREATE TABLE myisam (id int PRIMARY KEY, a text) ENGINE = MyISAM;
INSERT INTO myisam VALUES (1, 'ü');
CREATE TABLE aria (id int PRIMARY KEY, a text) ENGINE = Aria;
INSERT INTO aria VALUES (1, 'ü');
CREATE TABLE ticks (id bigint AUTO_INCREMENT PRIMARY KEY, node varchar(64), at datetime(6));
"""
# A dump fails on these, where it silently changes those above.
MARIADB_EXTREMES: str = """CREATE TABLE kinds.large (id int PRIMARY KEY, a longblob);
INSERT INTO kinds.large VALUES (1, REPEAT(0x00, 9 * 1024 * 1024));
CREATE DATABASE `zürich`;
CREATE TABLE `zürich`.`straße` (`größe` int PRIMARY KEY);
INSERT INTO `zürich`.`straße` VALUES (1);
"""
# Root's events ignore read_only. Replication disables this one on the other nodes.
MARIADB_EVENT: str = """CREATE DEFINER = root@localhost EVENT kinds.tick ON SCHEDULE EVERY 3 SECOND
DO INSERT INTO kinds.ticks (node, at) VALUES (@@hostname, NOW(6))"""
# A missing table has the checksum NULL. An event's status differs between correct copies.
MARIADB_COPY: str = """SET NAMES utf8mb4; SET lock_wait_timeout = 5; USE kinds;
SELECT 'writable', @@read_only IN ('0', 'OFF');
CHECKSUM TABLE numeric_types, time_types, text_types, shapes, choices, encodings, generated, versioned, myisam, aria,
    large, `zürich`.`straße`;
SELECT 'row history', count(*) FROM versioned FOR SYSTEM_TIME ALL;
SELECT CONCAT('event ', name), MD5(CONCAT(definer, body)) FROM mysql.event WHERE db = 'kinds';
SELECT 'tick', id, node, at FROM ticks;
SELECT 'number', number FROM lab.numbers"""

# Commands for psql, one for each --command.
POSTGRESQL: tuple[str, ...] = (
    """CREATE DATABASE "zürich" TEMPLATE template0 ENCODING 'UTF8'""",
    r"\connect zürich",
    r"""SET client_encoding = 'UTF8';
CREATE TYPE colour AS ENUM ('grün', '');
CREATE TYPE pair AS (a int, b text);
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TABLE numeric_types AS SELECT (-32768)::int2 a, 2147483647 b, 9223372036854775807 c, 1e-300::numeric d,
    1234567::float4 e, 51.50735::float4 f, 0.1::float8 + 0.2 g, 'NaN'::float8 h, '-0'::float8 i, 1.5::money j, true k,
    B'101' l, B'10'::varbit m, 1::oid n, '1/A'::pg_lsn o, 1::positive p, NULL::int q;
CREATE TABLE time_types AS SELECT '4713-01-01 BC'::date a, '24:00'::time b, '01:02+05:45'::timetz c,
    'infinity'::timestamp d, '2021-10-31 01:30:00.000001+02'::timestamptz e, '1 mon -1 day'::interval f;
CREATE TABLE text_types AS SELECT 'ß '::char(4) a, 'Zürich 東京 🔥'::varchar b, E'a\tb\nc\\d' c, '\x00ff'::bytea d,
    '{"k":  1.0}'::json e, '{"k": ["ü"]}'::jsonb f, '$.k'::jsonpath g, '<a>ü</a>'::xml h, 'a:1 b'::tsvector i,
    'a & b'::tsquery j, '123e4567-e89b-12d3-a456-426614174000'::uuid k, '192.0.2.1'::inet l, '2001:db8::/32'::cidr m,
    '52:54:00:00:00:01'::macaddr n, '52:54:00:00:00:00:00:01'::macaddr8 o, 'grün'::colour p, (1, 'ü')::pair q,
    '[0:1][1:1]={{1},{NULL}}'::int[] r, int4range(1, 5) s, '{[1,2),[4,)}'::nummultirange t;
CREATE TABLE shapes AS SELECT point(8.5417, 47.3769) a, '{1,2,3}'::line b, '(0,0,1,1)'::lseg c, '(0,0,1,1)'::box d,
    '[(0,0),(1,1)]'::path e, '(0,0,1,0,0,1)'::polygon f, '<(0,0),1>'::circle g;
CREATE TABLE "straße" ("größe" int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a float4,
    b float8 GENERATED ALWAYS AS (a * 3) STORED);
INSERT INTO "straße" (a) VALUES (1234567), (51.50735);
CREATE TABLE large (a bytea, b text);
INSERT INTO large SELECT (SELECT string_agg(decode(repeat('00', 1024), 'hex'), '') FROM generate_series(1, 9 * 1024)),
    (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 8192) n);
CREATE MATERIALIZED VIEW materialized AS SELECT * FROM "straße";
SELECT lo_from_bytea(4711, '\x00ff00')""",
)
POSTGRESQL_COPY: tuple[str, ...] = (
    "SELECT 'writable', (NOT pg_is_in_recovery())::int",
    "SELECT 'number', number FROM numbers",
    r"\connect zürich",
    "SET client_encoding = 'UTF8'; SET timezone = 'UTC'",
    *(
        f"""SELECT '{table}', md5(string_agg(whole::text, '' ORDER BY whole::text)) FROM "{table}" whole"""
        for table in ("numeric_types", "time_types", "text_types", "shapes", "straße", "materialized")
    ),
    "SELECT 'large', md5(a) || md5(b) FROM large",
    "SELECT 'large object', md5(lo_get(4711))",
)

# Lua. The samples have database 1 to themselves.
REDIS: str = r"""redis.call('SELECT', 1)
redis.call('MSET', 'zürich', '東京 🔥', 'binary\0\255', '\0\r\n\255', 'integer', '-9223372036854775808', 'empty', '')
redis.call('SETRANGE', 'large', 2 * 1024 * 1024, 'end')
redis.call('SET', 'expiring', 'x', 'PXAT', '4102444800000')
redis.call('SETBIT', 'bitmap', 4711, 1)
redis.call('PFADD', 'hyperloglog', 'a', 'b', 'c')
redis.call('GEOADD', 'places', '8.5417', '47.3769', 'zürich')
redis.call('ZADD', 'scores', '0.30000000000000004', 'a', '-inf', 'b', '1234567', 'c')
redis.call('SADD', 'integers', 1, 2, 3)
redis.call('HSET', 'small hash', 'größe', '\0')
for n = 1, 600 do
    redis.call('RPUSH', 'list', n)
    redis.call('SADD', 'set', 'm' .. n)
    redis.call('HSET', 'hash', 'f' .. n, n)
end
redis.call('XADD', 'stream', '1-1', 'a', '\255')
redis.call('XGROUP', 'CREATE', 'stream', 'readers', '0')
return 'loaded'"""
# DUMP would differ between correct copies, because it follows the order of a hash table.
REDIS_COPY: str = r"""local lines = {}
for _, number in ipairs(redis.call('SMEMBERS', 'numbers')) do lines[#lines + 1] = 'number\t' .. number end
local is_primary = string.find(redis.call('INFO', 'replication'), 'role:master')
lines[#lines + 1] = 'writable\t' .. (is_primary and 1 or 0)
redis.call('SELECT', 1)
local function sorted(items) table.sort(items) return cjson.encode(items) end
local read = {
    string = function(key) return redis.call('GET', key) end,
    list = function(key) return cjson.encode(redis.call('LRANGE', key, 0, -1)) end,
    set = function(key) return sorted(redis.call('SMEMBERS', key)) end,
    zset = function(key) return cjson.encode(redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')) end,
    hash = function(key)
        local flat, fields = redis.call('HGETALL', key), {}
        for n = 1, #flat, 2 do fields[#fields + 1] = flat[n] .. '=' .. flat[n + 1] end
        return sorted(fields)
    end,
    stream = function(key)
        return cjson.encode({redis.call('XRANGE', key, '-', '+'), redis.call('XINFO', 'GROUPS', key)[1][2]})
    end,
}
for _, key in ipairs(redis.call('KEYS', '*')) do
    local sum = redis.sha1hex(read[redis.call('TYPE', key).ok](key))
    lines[#lines + 1] = 'key ' .. string.gsub(key, '%c', '?') .. '\t' .. sum .. redis.call('PEXPIRETIME', key)
end
return lines"""
