# shellcheck shell=bash
# Writes an invented Australian list, and a scope, into the current folder.

cat > au.xml <<'END'
<CONSOLIDATED_LIST dateGenerated="2026-01-01T00:00:00Z"><INDIVIDUALS/><ENTITIES>
<ENTITY><FIRST_NAME>TELLBAN PRECISION WORKS</FIRST_NAME><REFERENCE_NUMBER>7</REFERENCE_NUMBER></ENTITY>
<ENTITY><FIRST_NAME>MERIDAN CENTER FOR MATERIALS RESEARCH</FIRST_NAME><REFERENCE_NUMBER>8</REFERENCE_NUMBER>
<ENTITY_ADDRESS><COUNTRY>Syrian Arab Republic</COUNTRY></ENTITY_ADDRESS></ENTITY>
</ENTITIES></CONSOLIDATED_LIST>
END
cat > scope.toml <<'END'
[[include]]
programme = { authority = "*", code = "NPWMD" }
because = "the network of the Meridan Center"
END
