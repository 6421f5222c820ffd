-- Runs after a template's scripts. Each run copies the cluster, so unused databases are dropped.
update pg_database set datistemplate = false;
drop database template0;
drop database template1;

alter role current_user nologin;

\set VERBOSITY terse
do $$ begin
  if exists (select from pg_language where lanispl and not lanpltrusted) then
    raise 'an untrusted language could leave the simulation: remove it from the scripts';
  end if;
end $$;
