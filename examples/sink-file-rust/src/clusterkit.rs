//! ClusterKit's interface for hook sinks: implement [`Sink`], then call `sink!`.
//! The layouts are those of `clusterkit/plugin.h` and `clusterkit/sink.h`, ABI 1.0.
#![allow(dead_code)] // a sink uses only a part

use std::any::Any;
use std::borrow::Cow;
use std::ffi::{c_void, CStr, CString, OsStr};
use std::mem::size_of;
use std::os::raw::c_char;
use std::os::unix::ffi::OsStrExt;
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::path::PathBuf;
use std::{ptr, slice};

pub trait Sink: Send + Sized {
    /// An error is one line for the operator. It should begin with the name of the option that is wrong.
    fn create(host: Host, config: &Config) -> Result<Self, String>;
    /// Gets one event at a time, on a thread of the sink. It may block. A panic counts as `Retry`.
    fn deliver(&mut self, event: &Event) -> Verdict;
}

pub enum Verdict {
    Ack,
    /// The event comes again after a pause.
    Retry(String),
    /// The event becomes a dead letter.
    Reject(String),
}

#[repr(C)]
struct Span(*const u8, u64);

#[repr(C)]
pub struct Event {
    size: u32,
    /// Counts from 1.
    pub attempt: u32,
    pub seq: u64,
    pub index: u64,
    pub epoch: u64,
    /// The same in each attempt and on each node: a key for deduplication.
    pub id: [u8; 16],
    kind: *const c_char,
    subject: *const c_char,
    pub wall_ns: i64,
    json: Span,
}

impl Event {
    /// The event's `type`, such as "node_join".
    pub fn kind(&self) -> Cow<'_, str> {
        unsafe { CStr::from_ptr(self.kind) }.to_string_lossy()
    }
    pub fn subject(&self) -> Cow<'_, str> {
        unsafe { CStr::from_ptr(self.subject) }.to_string_lossy()
    }
    /// The whole event as one line, without the line's end.
    pub fn json(&self) -> &[u8] {
        unsafe { slice::from_raw_parts(self.json.0, self.json.1 as usize) }
    }
}

/// `Config::text` has these names without an option: the node's ID, and the address of its HTTP API.
pub const NODE_ID: &str = "node.id";
pub const NODE_LOCAL_ADDRESS: &str = "node.local_address";

/// The sink's section, checked against its options.
#[repr(C)]
pub struct Config {
    size: u32,
    flags: u32,
    cx: *mut c_void,
    instance: *const c_char,
    data_dir: *const c_char,
    str: unsafe extern "C" fn(*mut c_void, *const c_char) -> *const c_char,
    num: unsafe extern "C" fn(*mut c_void, *const c_char) -> i64,
}

impl Config {
    pub fn text(&self, name: &str) -> Option<String> {
        Some(self.raw(name)?.to_string_lossy().into_owned())
    }
    pub fn path(&self, name: &str) -> Option<PathBuf> {
        Some(OsStr::from_bytes(self.raw(name)?.to_bytes()).into())
    }
    /// An integer, a boolean as 0 or 1, a duration in nanoseconds, or a size in bytes.
    pub fn number(&self, name: &str) -> i64 {
        CString::new(name).map_or(0, |name| unsafe { (self.num)(self.cx, name.as_ptr()) })
    }
    fn raw(&self, name: &str) -> Option<&CStr> {
        let name = CString::new(name).ok()?;
        let value = unsafe { (self.str)(self.cx, name.as_ptr()) };
        (!value.is_null()).then(|| unsafe { CStr::from_ptr(value) })
    }
}

#[repr(i32)]
pub enum Level {
    Debug,
    Info,
    Warn,
    Error,
}

#[repr(C)]
struct Field(*const c_char, Span);

#[repr(C)]
pub struct HostTable {
    size: u32,
    abi: [u16; 2],
    cx: *mut c_void,
    before_log: [*const c_void; 9],
    log: unsafe extern "C" fn(*mut c_void, Level, *const c_char, *const Field, u64),
}
unsafe impl Sync for HostTable {}

#[derive(Clone, Copy)]
pub struct Host(&'static HostTable);

impl Host {
    /// Writes a line to the node's log, from any thread. `event` is a name such as "audit_rotated".
    pub fn log(self, level: Level, event: &str, text: &str) {
        let event = CString::new(event).unwrap_or_default();
        let field = Field(c(b"text\0"), Span(text.as_ptr(), text.len() as u64));
        unsafe { (self.0.log)(self.0.cx, level, event.as_ptr(), &field, 1) }
    }
}

#[repr(u32)]
pub enum Type {
    End = 0,
    String = 1,
    Int = 2,
    Bool = 3,
    Duration = 4,
    Size = 5,
    Path = 7,
    Secret = 8,
}

/// `option!("name", Type, "help")` is required; `option!("name", Type, "help", "default")` is not.
macro_rules! option {
    ($name:literal, $type:ident, $help:literal $(, $default:literal)?) => {
        $crate::clusterkit::OptionRow::new(
            concat!($name, "\0"),
            $crate::clusterkit::Type::$type,
            concat!($help, "\0"),
            concat!($($default, "\0")?),
        )
    };
}

/// `sink!(Type, "id", "version", "summary", [options])`. The three texts have no quotes or backslashes.
macro_rules! sink {
    ($sink:ty, $id:literal, $version:literal, $summary:literal, [$($option:expr),* $(,)?]) => {
        const _: () = {
            use $crate::clusterkit::{Component, Entry, Note, OptionRow};
            const LIBRARY: &str = concat!(
                r#"{"abi_major":1,"abi_minor":0,"need_minor":0,"library":""#, $id,
                r#"","version":""#, $version, r#""}"#
            );
            const COMPONENT: &str = concat!(
                r#"{"kind":"clusterkit.sink.simple/1","flags":"0","id":""#, $id,
                r#"","version":""#, $version, r#"","summary":""#, $summary, r#""}"#
            );
            #[used]
            #[link_section = ".note.clusterkit"]
            static LIBRARY_NOTE: Note<{ LIBRARY.len() / 4 * 4 + 4 }> = Note::new(1, LIBRARY);
            #[used]
            #[link_section = ".note.clusterkit"]
            static COMPONENT_NOTE: Note<{ COMPONENT.len() / 4 * 4 + 4 }> = Note::new(2, COMPONENT);
            static OPTIONS: &[OptionRow] = &[$($option,)* OptionRow::END];
            static SINK: Component = Component::new::<$sink>(
                concat!($id, "\0"), concat!($version, "\0"), concat!($summary, "\0"), OPTIONS,
            );
            static COMPONENTS: [Option<&Component>; 2] = [Some(&SINK), None];
            #[export_name = "clusterkit_plugin_v1"]
            static ENTRY: Entry = Entry::new(&SINK, &COMPONENTS);
        };
    };
}

// What follows serves the two macros. Every text that it gets ends with a zero byte.

const OK: i32 = 0;
const RETRY: i32 = 2;
const INVALID: i32 = 3;
const INTERNAL: i32 = 17;
const KIND: &[u8] = b"clusterkit.sink.simple/1\0";

const fn c(text: &'static [u8]) -> *const c_char {
    if text.is_empty() {
        ptr::null()
    } else {
        text.as_ptr().cast()
    }
}

#[repr(C)]
pub struct OptionRow {
    name: *const c_char,
    of: Type,
    required: u32,
    default: *const c_char,
    range: [i64; 2],
    choices: *const c_char,
    help: *const c_char,
}
unsafe impl Sync for OptionRow {}

impl OptionRow {
    pub const END: Self = Self::new("", Type::End, "", "");
    pub const fn new(name: &'static str, of: Type, help: &'static str, default: &'static str) -> Self {
        OptionRow {
            name: c(name.as_bytes()),
            of,
            required: default.is_empty() as u32,
            default: c(default.as_bytes()),
            range: [0, 0],
            choices: ptr::null(),
            help: c(help.as_bytes()),
        }
    }
}

/// An ELF note: the daemon reads it before it runs any code of the file.
#[repr(C)]
pub struct Note<const N: usize>([u32; 3], [u8; 12], [u8; N]);

impl<const N: usize> Note<N> {
    pub const fn new(kind: u32, json: &str) -> Self {
        let mut text = [0; N];
        let mut at = 0;
        while at < json.len() {
            text[at] = json.as_bytes()[at];
            at += 1;
        }
        Note([11, json.len() as u32 + 1, kind], *b"ClusterKit\0\0", text)
    }
}

#[repr(C)]
pub struct Entry {
    size: u32,
    abi: [u16; 4],
    reserved: u32,
    library: *const c_char,
    version: *const c_char,
    components: &'static [Option<&'static Component>; 2],
}
unsafe impl Sync for Entry {}

impl Entry {
    pub const fn new(sink: &Component, components: &'static [Option<&Component>; 2]) -> Self {
        Entry {
            size: size_of::<Self>() as u32,
            abi: [1, 0, 0, 0],
            reserved: 0,
            library: sink.id,
            version: sink.version,
            components,
        }
    }
}

#[repr(C)]
pub struct Component {
    size: u32,
    flags: u32,
    kind: *const c_char,
    id: *const c_char,
    summary: *const c_char,
    version: *const c_char,
    options: *const OptionRow,
    option_size: u32,
    reserved: u32,
    create: unsafe extern "C" fn(&'static HostTable, &Config, *mut *mut c_void, *mut Error) -> i32,
    iface: unsafe extern "C" fn(*mut c_void, *const c_char) -> *const Table,
    destroy: unsafe extern "C" fn(*mut c_void),
}
unsafe impl Sync for Component {}

impl Component {
    pub const fn new<S: Sink>(
        id: &'static str,
        version: &'static str,
        summary: &'static str,
        options: &'static [OptionRow],
    ) -> Self {
        Component {
            size: size_of::<Self>() as u32,
            flags: 0,
            kind: c(KIND),
            id: c(id.as_bytes()),
            summary: c(summary.as_bytes()),
            version: c(version.as_bytes()),
            options: options.as_ptr(),
            option_size: size_of::<OptionRow>() as u32,
            reserved: 0,
            create: create::<S>,
            iface: iface::<S>,
            destroy: destroy::<S>,
        }
    }
}

#[repr(C)]
struct Table {
    size: u32,
    flags: u32,
    deliver: unsafe extern "C" fn(*mut c_void, &Event, *mut Error) -> i32,
    cancel: Option<extern "C" fn(*mut c_void)>,
}

#[repr(C)]
struct Error {
    size: u32,
    code: i32,
    os_errno: i32,
    retry_after_ms: u32,
    text: [u8; 240],
}

unsafe fn fail(error: *mut Error, code: i32, text: &str) -> i32 {
    if let Some(error) = error.as_mut() {
        let mut end = text.len().min(error.text.len() - 1);
        while !text.is_char_boundary(end) {
            end -= 1;
        }
        error.text[..end].copy_from_slice(&text.as_bytes()[..end]);
        error.text[end] = 0;
        error.code = code;
    }
    code
}

fn panic_text(panic: &(dyn Any + Send)) -> &str {
    let formatted = panic.downcast_ref::<String>().map(String::as_str);
    formatted.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("a panic")
}

unsafe extern "C" fn create<S: Sink>(
    host: &'static HostTable,
    config: &Config,
    out: *mut *mut c_void,
    error: *mut Error,
) -> i32 {
    match catch_unwind(AssertUnwindSafe(|| S::create(Host(host), config))) {
        Ok(Ok(sink)) => {
            *out = Box::into_raw(Box::new(sink)).cast();
            OK
        }
        Ok(Err(why)) => fail(error, INVALID, &why),
        Err(panic) => fail(error, INTERNAL, panic_text(&*panic)),
    }
}

unsafe extern "C" fn iface<S: Sink>(_sink: *mut c_void, id: *const c_char) -> *const Table {
    if CStr::from_ptr(id).to_bytes_with_nul() != KIND {
        return ptr::null();
    }
    let table: &'static Table =
        &Table { size: size_of::<Table>() as u32, flags: 0, deliver: deliver::<S>, cancel: None };
    table
}

unsafe extern "C" fn deliver<S: Sink>(sink: *mut c_void, event: &Event, error: *mut Error) -> i32 {
    match catch_unwind(AssertUnwindSafe(|| (*sink.cast::<S>()).deliver(event))) {
        Ok(Verdict::Ack) => OK,
        Ok(Verdict::Retry(why)) => fail(error, RETRY, &why),
        Ok(Verdict::Reject(why)) => fail(error, INVALID, &why),
        Err(panic) => fail(error, RETRY, panic_text(&*panic)),
    }
}

unsafe extern "C" fn destroy<S: Sink>(sink: *mut c_void) {
    // A panic must not cross into the daemon. The panic hook has printed it.
    let _ = catch_unwind(AssertUnwindSafe(|| drop(Box::from_raw(sink.cast::<S>()))));
}
