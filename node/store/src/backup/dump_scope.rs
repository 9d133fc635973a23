//! Which parts of a PostgreSQL database belong into a dump of the store. What others have added there may need rights
//! or roles that the node's user lacks when it loads the dump.

use sqlx::PgConnection;

use crate::backup::contents::{ANY_RECORD_OR_COPY, tables_of};
use crate::boxed::boxed;
use crate::database::location::StoreLocation;
use crate::database::reachability::{Reachability, close, in_time};
use crate::error::StoreError;

/// The schema's name, the store's version, and the names of all that has rows in that schema.
const SCHEMA: &str = "SELECT CAST(n.nspname AS TEXT), (SELECT MAX(version) FROM _sqlx_migrations),
        ARRAY(SELECT CAST(o.relname AS TEXT) FROM pg_class o
              WHERE o.relnamespace = n.oid AND o.relkind IN ('r', 'p', 'v', 'm', 'f', 'S') ORDER BY 1)
    FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass('_sqlx_migrations')";

/// The migrations make none of these, and `pg_dump` cannot leave them out. PostgreSQL's own objects have numbers below
/// 16384.
const ADDITIONS: &str = "WITH own AS (SELECT oid FROM pg_class WHERE relname = ANY($1) AND pg_table_is_visible(oid))
    SELECT 'the trigger ' || tgname FROM pg_trigger WHERE NOT tgisinternal AND tgrelid IN (SELECT oid FROM own)
    UNION SELECT 'the row policy ' || polname FROM pg_policy WHERE polrelid IN (SELECT oid FROM own)
    UNION SELECT 'the index ' || CAST(CAST(i.indexrelid AS regclass) AS TEXT)
        FROM pg_index i JOIN pg_depend d ON d.classid = CAST('pg_class' AS regclass) AND d.objid = i.indexrelid
        WHERE i.indrelid IN (SELECT oid FROM own) AND d.refobjid >= 16384
        AND d.refclassid NOT IN (CAST('pg_class' AS regclass), CAST('pg_constraint' AS regclass))
    UNION SELECT 'the function ' || p.proname FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
        WHERE n.nspname = $2 AND n.nspname <> 'public' AND NOT EXISTS (SELECT 1 FROM pg_depend d
            WHERE d.classid = CAST('pg_proc' AS regclass) AND d.objid = p.oid AND d.deptype = 'e')
    ORDER BY 1";

/// What `pg_dump` is to take.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DumpScope {
    /// The options of `pg_dump` that select those parts.
    pub options: Vec<String>,
    /// What others have attached to the store's tables, in English. It is in the dump, without what it needs.
    pub additions: Vec<String>,
    /// Whether the store has neither a record nor a copy.
    pub is_empty: bool,
}

impl DumpScope {
    /// The scope of a dump of this store, which must exist. A SQLite file needs no dump, and gets no options.
    ///
    /// # Errors
    /// The database cannot be read.
    #[boxed]
    pub async fn of(location: &StoreLocation) -> Result<Self, StoreError> {
        let StoreLocation::Server(options) = location else {
            return Ok(Self { options: Vec::new(), additions: Vec::new(), is_empty: false });
        };
        let mut connection = Reachability::new((**options).clone()).connect().await?;
        let scope = read(&mut connection).await;
        close(connection).await;
        Ok(scope?)
    }
}

async fn read(connection: &mut PgConnection) -> sqlx::Result<DumpScope> {
    let select = sqlx::query_as::<_, (String, i64, Vec<String>)>(SCHEMA).persistent(false);
    let (schema, version, in_schema) = in_time(select.fetch_one(&mut *connection)).await?;
    let own = tables_of(version).await?;
    let select = sqlx::query_scalar(ADDITIONS).bind(&own).bind(&schema).persistent(false);
    let additions = in_time(select.fetch_all(&mut *connection)).await?;
    let held = in_time(sqlx::query(ANY_RECORD_OR_COPY).persistent(false).fetch_optional(connection)).await?;
    Ok(DumpScope { options: options(&schema, &own, &in_schema), additions, is_empty: held.is_none() })
}

/// An empty database has the schema `public`. Any other must be made by the dump, which a list of tables does not do.
fn options(schema: &str, own: &[String], in_schema: &[String]) -> Vec<String> {
    let pattern = |table: &String| format!("{}.{}", quote_identifier(schema), quote_identifier(table));
    if schema == "public" {
        return own.iter().map(|table| format!("--table={}", pattern(table))).collect();
    }
    let others = in_schema.iter().filter(|table| !own.contains(table));
    let excluded = others.map(|table| format!("--exclude-table={}", pattern(table)));
    [format!("--schema={}", quote_identifier(schema))].into_iter().chain(excluded).collect()
}

/// A name as an identifier of SQL, which is also how a pattern of `pg_dump` matches nothing else.
pub(crate) fn quote_identifier(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}

#[cfg(test)]
mod tests {
    use comity_testkit::{Need, need};

    use super::*;
    use crate::test_store::TestStore;

    #[test]
    fn only_the_stores_tables_are_selected() {
        let own = ["record".to_owned()];
        let all = ["Their \"*".to_owned(), "record".to_owned()];
        assert_eq!(options("public", &own, &all), [r#"--table="public"."record""#]);
        assert_eq!(options("fr", &own, &all), [r#"--schema="fr""#, r#"--exclude-table="fr"."Their ""*""#]);
    }

    #[tokio::test]
    #[ignore = "needs PostgreSQL"]
    async fn what_others_have_added_is_left_out_or_named() {
        let test = TestStore::at_server(Some(need(Need::Postgres))).await;
        test.tamper("CREATE TABLE theirs (n BIGINT)").await;
        test.tamper("CREATE POLICY audit ON tick USING (true)").await;
        test.tamper("CREATE FUNCTION short(TEXT) RETURNS TEXT IMMUTABLE LANGUAGE sql AS 'SELECT left($1, 2)'").await;
        test.tamper("CREATE INDEX by_member ON record (short(id)); CREATE INDEX harmless ON record (state)").await;
        let scope = DumpScope::of(&test.location).await.unwrap();
        assert!(matches!(&scope.options[..], [_, excluded] if excluded.ends_with(r#"."theirs""#)), "{scope:?}");
        assert_eq!(scope.additions, ["the function short", "the index by_member", "the row policy audit"]);
    }
}
