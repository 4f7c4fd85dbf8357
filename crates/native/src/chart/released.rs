//! Recognizes the scripts of released charts by their checksums.

use rqchart_core::internal::topology::checksum;

use super::embedded_file;

/// The released commit, name and checksum of each script that is new or changed in that commit, the oldest first.
const SCRIPTS: &[(&str, &str, &str)] = &[
    ("1b64549", "alive.sh", "c4bfebc3a9d93e76ef9291ed17487210c4bdf1affa88c08f4dc14603df45ba6c"),
    ("1b64549", "ask.sh", "40ddba4b868788c95e5b482da3e475576120a02941474154e2017bca09f5ced7"),
    ("1b64549", "backup.sh", "a27087fdeaab3b7d9b9939428498ff780c0901d62385f1b5a387e2a68ea886cb"),
    ("1b64549", "env.sh", "d0810cfc6740356914936c3fa2d9c6a32ed16594c8720f18483f216ec3e19b4a"),
    ("1b64549", "prune.sh", "9468535c3089d341e1f71382a9d6c653b0e6da3cc5073ebbf65f864717fb4b69"),
    ("1b64549", "ready.sh", "e11f12d7ba6cf205e247ac69d373c331c05cb4b01f2ff0dcc02bdfdb9f80773a"),
    ("1b64549", "start.sh", "c70bbf08aa84cd9b5c78d8b07059e0f9d9f00e6aa852a862185e284de790f0ae"),
    ("06189c1", "alive.sh", "ab420dd4ad779985960e6362956c705751a2d5a377e185185ce65fc24b011f32"),
    ("06189c1", "ask.sh", "df75dc98d2ec8a646b0bce55c13b6837ce91f17299a18ce16c29e34768888030"),
    ("06189c1", "backup.sh", "34feba2bd1c8c3c3b0205e4eaa75d4013c066769853450fceeb4e5cd487b39c9"),
    ("06189c1", "env.sh", "63e2ee2eee07f4c155a203c56ae2f182ff83878925f8623915e26c50b5ab5e7d"),
    ("06189c1", "prune.sh", "bf6299474a5fa2dccccd52d0360900c89a3aa0c02fc65475c9aca9e8a9e326d3"),
    ("06189c1", "ready.sh", "48e40aa7be917b910d916dcca4806759063099bfab61c691c8bcc3e1da302896"),
    ("06189c1", "space.sh", "9df0a6162abeef733f576c6bb6dc633bed1964c05e8077abb2403292facd9359"),
    ("06189c1", "start.sh", "f9fdc3bc7dec7c4182315f260420ee9371088771847105f33434b83f2c71e6dc"),
    ("06189c1", "upload.sh", "d0f3889c7ff7b2c5f6210d2578b654690fb433908ee6d8380568135208cdaffe"),
    ("c343ead", "env.sh", "f75f4526772e13ee02c40dce921d9fe56da2b102d3ef1c65b9ec26f710ccfac3"),
    ("c343ead", "snapshots.sh", "4d8588374977c2a06a31c42f9596832da37f63b42fcbf27f2900b48793687fd9"),
    ("c343ead", "start.sh", "6fb0b95bad25b77467a0686e9c62022d549e9585c4da7f45310702bf458a611a"),
    ("c343ead", "upload.sh", "f9c2fa6b670292ad957eb9f0f6f11f9b89271c5c2a3a9ba39de2cf6998545178"),
    ("2432175", "backup.sh", "e8e0c6450a8f2403a3e0c163218a70a5e241a2aa64fe9205796f059c4bf7246e"),
    ("2432175", "init.sh", "5f8ce5cef2cf56985bbecf84b553628eb07d06727f39fc45afe5a04842173e6d"),
    ("2432175", "snapshots.sh", "b58e0974255652e395f3499b5f3186d43622db82eaf75dd9f9d9a10f8169370e"),
    ("2432175", "start.sh", "a00d3f82933bf5f9b2431d4624433254fc59c6aad80e04e7b7538cb491d44143"),
    ("2432175", "upload.sh", "4b3b1002513969d4163c6e2636ed2cb1c31c5af91c48b9f50d3245e1c00fb7aa"),
    ("1810a04", "alive.sh", "24ff42fd2a271dad00c8c99219c280f17509e41d1436fbee20ecb4728ad3f676"),
    ("1810a04", "backup.sh", "ebb50bb1c57f53696c3d44ac41832bf1e8fba2f2887b85d2aedb5e656d09780a"),
    ("1810a04", "env.sh", "ccec5dd6f9662ba9c6b2484e6a18572689abbaf6f6dce8937222eeabfb7fd474"),
    ("1810a04", "init.sh", "7c085a602d93bad9eeb04366ef963f4d399cc2191472fdfae38ed1c2effa787b"),
    ("1810a04", "ready.sh", "a9842621f58e7fdb7c20e04c00105f991e2f79b5ca548791098e362513dea207"),
    ("1810a04", "snapshots.sh", "75d3698b52d184cdc0cae9adde6a9e3cf5ccc15ec25d665061c34af9f771a6b8"),
    ("1810a04", "space.sh", "dda4813cdcbbc3dc9595aafbf56f55342f81c4261585c997cae06943db87eb94"),
    ("1810a04", "start.sh", "dc85c54acdc47aa89bee9190793bc833816b32c6263b4551ec5a674357853dc9"),
    ("1810a04", "upload.sh", "32ccc466aa99c1ee5a9857de58588fcb66a26b3b89b76a291f66de7d90587528"),
    ("f7bfeea", "alive.sh", "c1676f25db4061bccdd9464c4366dd6d446bee91ce7522eb9cb7848b0caf4831"),
    ("f7bfeea", "backup.sh", "fa96fb0b734785aaeb309695955ad1a8f70d8ab69ec58668e4d6ac113e8085b5"),
    ("f7bfeea", "draft.sh", "aba50ba6806ea0a63a853a51459b0af2039e63302c752487eacc2a53c40b1e2d"),
    ("f7bfeea", "env.sh", "3eff5f8ae6367392b1978c678cf3bea54defe84d48ef74e14f444c6be2e2303b"),
    ("f7bfeea", "init.sh", "09d182c9fa01fed2fbe05e9df937d9e3929c8f39426af8350e37c234a4726861"),
    ("f7bfeea", "ready.sh", "abe4a35399faaac853976cb14716e192940867bf9edf2891bce0c81cf0fe8cbe"),
    ("f7bfeea", "restore.sh", "d6e028da63e04e472f1c77ae93ee876876496d52df149f0199097767497014d7"),
    ("f7bfeea", "rotate.sh", "c3f95bc58e0cac050ded0fbb99a7717b48b04d6cae2d7eba0f78efe7d4aa3127"),
    ("f7bfeea", "start.sh", "29ded12d37c649ba42aaab9de782dc665b1368a9713d24fd363169104da01c2b"),
    ("f7bfeea", "upload.sh", "ffaf5794aaa2819915cc80646bb60c5cc5b5d1d0cbde179082b80676c8e3eca0"),
    ("dab6869", "backup.sh", "598936cea4b4a15ce214ac93968824fa46642c74e72fccae314e151ae5b05a52"),
    ("dab6869", "draft.sh", "5107819bc11e013e9d879ab5dbaa6b2ae9b82fbceaa7c73ce31e38546787b100"),
    ("dab6869", "fetch.sh", "353c71f6a15fe43eb1bdd36f43f5fb2f7fc3a152abb5370b2c74103e9bb86b32"),
    ("dab6869", "init.sh", "aa493c7419cee02e0ec4af669f6a6d8951509aad794f3a85055834d6cdaf5645"),
    ("dab6869", "old-upload.sh", "d1da83dcbeabfa15227db14e7960b2d6ec12bb8b4a774e851dc2c343ce37ad2f"),
    ("dab6869", "owner.sh", "176f8d9d537606da591f3d6eee83a6b3915c64ebfb2bbc98a9be1cbdea8290e4"),
    ("dab6869", "ready.sh", "63740960dfdcbf43e85d9e1254a4ae164bafd980ed0c715571a5afcd376e1eca"),
    ("dab6869", "restore.sh", "14f8ddd3943418a5853b1104a6ec55f0bcfe46fb1d20d6ee12ceeb4693c68376"),
    ("dab6869", "snapshots.sh", "336b52821f10bc78fb1d4e9ba811e558aa0406bec08de7118495470c208b9d33"),
    ("dab6869", "start.sh", "bc706f2423b61e39a7e0ab19afdaa3606c32efc1a5eafe4c3190e064d471e332"),
    ("e726374", "store.sh", "ae20a2de464c7796b0fbaf360d93c408d42b4c29f6ef8a2d445992b22ae2eee3"),
    ("e726374", "upload.sh", "20195b5aecadcfc003738c82df034f889fe23682f56a4387d2b572284b2514be"),
    ("3d7f754", "backup.sh", "28ea9555bc7778bbcb44475d6d6f28eb7f179ceac9a7502338baf55fd77084e0"),
    ("3d7f754", "rotate.sh", "c50bcbe19b4ee9b9087cd7f83aed5d63dc50a70a6db4e61ff9191585c23c80de"),
    ("3d7f754", "upload.sh", "1c1904cff7fe18ac32f3b158d13ef3b8677ba661df29c7326b41044b0e4a612e"),
    ("c5669ca", "alive.sh", "b04c3f870c7b314db5ea9780cb0d340a325bbe2c2be733fcb0a84cbe5ca99f2b"),
    ("c5669ca", "backup.sh", "e5e37e02c1666dc1ce6b0f4b447dd97b88a9dfe073bc7630973797a1218e93e3"),
    ("c5669ca", "catch-up.sh", "56a7bfabd328e2ca131fa25012e644dd6c0564dcd66b5d9a2f021597f84adb38"),
    ("c5669ca", "env.sh", "5f9df7fa2028fe1418903bc13a38fa51228c8896da16d8ad90dd5d2d30c2bc38"),
    ("c5669ca", "hold-uploads.sh", "4a6f0af76f70b6a3bc13b34052bab3470a79603af1cec1044962ebdb4f5babe9"),
    ("c5669ca", "init.sh", "4f4ee1af97e1241c019cb79d07086e05654a2fc44a89389f9007cae165a7b2eb"),
    ("c5669ca", "linger.sh", "aa302c72d67fa95a7cae00c54a2cacec6d34e9635a439b7ea6204c2e699d08ac"),
    ("c5669ca", "old-upload.sh", "651587b32be44969d264e40a78bb684af4285100d7d2d92df52cc7bbac83e226"),
    ("c5669ca", "owner.sh", "b3762f4bd17547ee0f8443e793c415d0afd78095b899d49107649d1daae8f973"),
    ("c5669ca", "ready.sh", "fc8bd6a4d8b75f68b3df622f5534f158b4972b4823b20b0d4ed819a70ed335c3"),
    ("c5669ca", "resume-uploads.sh", "810397d3b427fb0ee524d46093cc45152c39799bdff73044b54a03880830f617"),
    ("c5669ca", "rotate.sh", "8ed41e1ffc83f3920517067d735b02b13811db6e25e039d0f2db32aadc248c62"),
    ("c5669ca", "snapshots.sh", "2470743d050354476d0202e7237420ac5277d6f9f85eb1ed838cb4f43eec45f0"),
    ("c5669ca", "space.sh", "eec7656da2166f27ee3532c86fb0f33ba3394ebddd1cff07d753b650c8dfcf3a"),
    ("c5669ca", "start.sh", "bec8cfa299ab04aa01b36f02c2a7d901cce0273e034403664029b33fd25d5ec1"),
    ("c5669ca", "upload.sh", "9b28eb62136f5f6b48ce4a71d5c2083ed805dbebaf9c322cedc542b7365ec66c"),
    ("c5669ca", "users.sh", "545141bf47f29f8859abe3d628cd079c4545ad4756dda6600ed4ab28e95768d6"),
];

/// Returns the names and checksums of all scripts of each released version, the oldest first.
pub(crate) fn versions() -> Vec<Vec<(&'static str, &'static str)>> {
    let mut versions = Vec::new();
    let mut scripts = Vec::new();
    for changes in SCRIPTS.chunk_by(|(commit, ..), (next, ..)| commit == next) {
        for &(_, name, checksum) in changes {
            scripts.retain(|&(older, _)| older != name);
            scripts.push((name, checksum));
        }
        versions.push(scripts.clone());
    }
    versions
}

/// Whether a script is unchanged from a released chart, and the built-in one has been corrected since.
pub(crate) fn is_outdated(name: &str, text: &str) -> bool {
    if embedded_file(&format!("scripts/{name}")) == Some(text) {
        return false;
    }
    let checksum = checksum([text]);
    SCRIPTS.iter().any(|&(_, script, known)| script == name && known == checksum)
}
