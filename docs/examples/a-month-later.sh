# shellcheck shell=bash
# France brings a list of five invented people to the agreed list. Source it from the checkout.
. docs/examples/four-states.sh

cat > june.xml <<'END'
<CONSOLIDATED_LIST dateGenerated="2025-06-02T00:00:00Z"><INDIVIDUALS>
<INDIVIDUAL><REFERENCE_NUMBER>1</REFERENCE_NUMBER><FIRST_NAME>Mira ORLANTE</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><INDIVIDUAL_DATE_OF_BIRTH><YEAR>1962</YEAR></INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL>
<INDIVIDUAL><REFERENCE_NUMBER>2</REFERENCE_NUMBER><FIRST_NAME>Karim DAHAN</FIRST_NAME><UN_LIST_TYPE>CHEM</UN_LIST_TYPE><INDIVIDUAL_DATE_OF_BIRTH><YEAR>1971</YEAR></INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL>
<INDIVIDUAL><REFERENCE_NUMBER>3</REFERENCE_NUMBER><FIRST_NAME>Yusuf QUIBELL</FIRST_NAME><UN_LIST_TYPE>SYRIA</UN_LIST_TYPE><INDIVIDUAL_DATE_OF_BIRTH><YEAR>1980</YEAR></INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL>
<INDIVIDUAL><REFERENCE_NUMBER>4</REFERENCE_NUMBER><FIRST_NAME>Tarek SEFTON</FIRST_NAME><UN_LIST_TYPE>SYRIA</UN_LIST_TYPE><INDIVIDUAL_DATE_OF_BIRTH><YEAR>1958</YEAR></INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL>
<INDIVIDUAL><REFERENCE_NUMBER>5</REFERENCE_NUMBER><FIRST_NAME>Nadja TALVERI</FIRST_NAME><UN_LIST_TYPE>SYRIA</UN_LIST_TYPE><INDIVIDUAL_DATE_OF_BIRTH><YEAR>1975</YEAR></INDIVIDUAL_DATE_OF_BIRTH></INDIVIDUAL>
</INDIVIDUALS><ENTITIES/></CONSOLIDATED_LIST>
END
comity import un-xml june.xml --list fr-list --member FR
for n in 1 2 3 4 5; do comity gaps include "fr-list:$n" --reason 'on our list'; done
comity gaps draft --kind missing_entry --tier official
comity proposal complete --incomplete --statement 'Works on chemical weapons.' --involvement develops
approved fr proposal table --all-drafts
all_vote --all-open
approved fr gaps draft --legal-act 'Order 2017-4' --from 2017 --imposes asset_freeze

# A corrected year of birth, a death, one person in another programme, and two removed.
sed -e 's/2025-06-02/2025-06-30/; s/1962/1963/; /SEFTON/d; /TALVERI/d; s/SYRIA/LEVANT/' \
    -e 's|DAHAN</FIRST_NAME>|&<COMMENTS1>Deceased.</COMMENTS1>|' june.xml > july.xml
