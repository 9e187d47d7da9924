//! A hook sink: appends each event to a file, as one line of JSON.
#[macro_use]
mod clusterkit;

use clusterkit::{Config, Event, Host, Sink, Verdict};
use std::fs::OpenOptions;
use std::io::Write;
use std::path::PathBuf;

struct FileSink {
    path: PathBuf,
}

impl Sink for FileSink {
    // Only check options here: an error stops the node's start.
    fn create(_host: Host, config: &Config) -> Result<Self, String> {
        let path = config.path("path").ok_or("path: is missing")?;
        Ok(FileSink { path })
    }

    // Reach the target here, and return Retry while it is unavailable. Reject makes the event a dead letter.
    fn deliver(&mut self, event: &Event) -> Verdict {
        let file = OpenOptions::new().append(true).create(true).open(&self.path);
        match file.and_then(|mut out| out.write_all(&[event.json(), b"\n"].concat())) {
            Ok(()) => Verdict::Ack,
            Err(error) => Verdict::Retry(format!("cannot write to {}: {error}", self.path.display())),
        }
    }
}

sink!(
    FileSink,
    "sink-file-rust",
    "1.0",
    "Appends each event to a file",
    [option!("path", Path, "File to append events to")]
);
