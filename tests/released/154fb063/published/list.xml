<?xml version="1.0" encoding="UTF-8"?>
<list xmlns="urn:comity:list:1" name="Demonstration Partnership" federation="5fc975cb32246f4fd858397dc54aae926e42b48402ff90abe4c0169438ee4c08" size="18" root="6c5660343e8d3d4298a86bec8294cac7150808cfa7ef82cdae57a167e7c1c806" updated="2027-01-04T17:01:23Z">
<entry id="CW-2027-0001" kind="person" listed="2027-01-01T05:19:22Z" changed="2027-01-01T05:19:22Z" proposer="FR">
<name kind="primary" quality="strong" script="Latn">QASRELI, Bahur Imdad</name>
<name kind="alias" quality="strong" script="Latn">QASRALI, Bahur</name>
<name kind="alias" quality="strong" script="Latn">AL-QASRELI, Bahour</name>
<name kind="alias" quality="strong" script="Latn">KASRELI, Bahur I.</name>
<name kind="alias" quality="weak" script="Latn">ABU SAHN</name>
<birthDate>1961</birthDate>
<birthDate>1960</birthDate>
<birthDate>1962</birthDate>
<birthPlace>Homs, Syria</birthPlace>
<nationality>SY</nationality>
<gender>Male</gender>
<position>Brigadier General</position>
<position>Meridan Center Production Director</position>
<identifier kind="passport" country="SY">000478882</identifier>
<identifier kind="national_id" country="SY">000000001</identifier>
<programme authority="US-OFAC">SYRIA</programme>
<programme authority="US-OFAC">NPWMD</programme>
<link relation="linked_to" record="us-ofac-sdn:900001">MERIDAN CENTER FOR MATERIALS RESEARCH</link>
<sourceRecord list="us-ofac-sdn">900002</sourceRecord>
<note>Passport 000478882 (Syria) expires 12 May 2019</note>
<reasons>He signed for the precursors that the Meridan Center turned into the munitions of 4 April 2017.</reasons>
<involvement>acquires</involvement>
<involvement>transfers</involvement>
<consent by="vote">AU</consent>
<consent by="vote">CA</consent>
<consent by="vote">DE</consent>
<consent by="vote">FR</consent>
<measure member="FR" id="FR-2026-17" from="2026-03-05">
<programme>Armes chimiques</programme>
<legalAct>Arrete du 4 mars 2026</legalAct>
<imposes>asset_freeze</imposes>
<imposes>travel_ban</imposes>
</measure>
</entry>
<entry id="CW-2027-0002" kind="person" listed="2027-01-01T05:19:22Z" changed="2027-01-04T17:01:23Z" proposer="FR">
<name kind="primary" quality="strong">VELDORA, Bahur Imdad</name>
<name kind="alias" quality="strong" script="Arab" language="ar">بحور قصرلي</name>
<name kind="alias" quality="weak">ABU SAHN</name>
<name kind="alias" quality="strong">TARNIK, Bahur Imdad</name>
<birthDate>1961</birthDate>
<birthDate>1960-02</birthDate>
<birthDate>1962~</birthDate>
<birthPlace>Homs, Syria</birthPlace>
<nationality>SY</nationality>
<gender>male</gender>
<position>Brigadier General</position>
<identifier kind="passport" country="SY">000478882</identifier>
<address>
<street>P.O. Box 1200</street>
<city>Damascus</city>
<country>SY</country>
</address>
<contact kind="phone">+963 11 000 0000</contact>
<programme authority="US-OFAC">NPWMD</programme>
<link relation="linked_to" record="us-ofac-sdn:900001">MERIDAN CENTER FOR MATERIALS RESEARCH</link>
<note>What a source says and no other field holds.</note>
<reasons>Brigadier General VELDORA directed production at the Meridan Center
and signed for the precursors that were used on 4 April 2017.
</reasons>
<involvement>produces</involvement>
<involvement>transfers</involvement>
<incident date="2017-04-04">
<place>Tellban</place>
<country>SY</country>
<agent>sarin</agent>
<finding>Report of the commission of inquiry, paragraph 12</finding>
</incident>
<sought kind="asset_freeze"></sought>
<sought kind="travel_ban">transit included</sought>
<consent by="vote">AU</consent>
<consent by="vote">CA</consent>
<consent by="vote">DE</consent>
<consent by="vote">FR</consent>
<measure member="DE" id="DE-OLD" from="2026-02-03" ended="2027-01-02">
<programme>Syria</programme>
<legalAct>Act 12</legalAct>
<imposes>asset_freeze</imposes>
</measure>
<measure member="DE" id="DE-NEW" from="2027-01-02">
<programme>Syria</programme>
<legalAct>Act 27</legalAct>
<imposes>asset_freeze</imposes>
</measure>
</entry>
<entry id="CW-2027-0005" kind="person" listed="2027-01-01T05:19:22Z" changed="2027-01-01T05:19:22Z" proposer="FR">
<name kind="primary" quality="strong">DORVANE, Ilas</name>
<link relation="commands" record="agreed:CW-2027-0001" from="2013-05" until="2018">CW-2027-0001</link>
<reasons>He ordered the attack on Tellban.</reasons>
<reasonsLanguage>en</reasonsLanguage>
<translation language="fr">Il a ordonné l’attaque de Tellban.</translation>
<involvement>uses</involvement>
<incident date="2017-04-04">
<place>Tellban</place>
<role>ordered</role>
<attributedBy>Commission of inquiry</attributedBy>
</incident>
<event kind="warrant" date="2023-11-14">
<authority>Court of Tellban</authority>
<reference>23/114</reference>
</event>
<consent by="vote">AU</consent>
<consent by="vote">CA</consent>
<consent by="vote">DE</consent>
<consent by="vote">FR</consent>
</entry>
</list>
