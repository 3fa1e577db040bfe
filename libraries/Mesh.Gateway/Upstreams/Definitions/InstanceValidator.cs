using System.Text;
using System.Text.RegularExpressions;
using Mesh.Identity;

namespace Mesh.Upstreams;

/// <summary>
/// The rules for names, ids, zones and addresses of upstreams and instances, each with the text that faults show.
/// </summary>
internal static partial class InstanceValidator
{
    /// <summary>The most bytes of UTF-8 that an instance's metadata may have, names and values together.</summary>
    public const int MaxMetadataBytes = 1024;

    public const string WantedName =
        "a lowercase DNS label: 1 to 63 letters, digits and hyphens, starting with a letter and not ending with a hyphen";
    public const string WantedId = "1 to 63 letters, digits, '-', '_' and '.'";
    public const string WantedAddress =
        "an http:// or https:// URL with a host and an optional port, and without a path, query or user name";
    public const string WantedZone = "1 to 63 letters, digits, '-', '_' and '.', or empty";

    private const int MaxAddressChars = 280;

    /// <summary>Whether the text is a valid name of an upstream.</summary>
    public static bool IsName(string name) => NameRules.IsService(name) && !name.EndsWith('-');

    /// <summary>Whether the text is a valid id of an instance.</summary>
    public static bool IsId(string id) => Id().IsMatch(id);

    /// <summary>Whether the text is a valid zone; empty means none.</summary>
    public static bool IsZone(string zone) => zone.Length == 0 || Id().IsMatch(zone);

    /// <summary>Whether the text is a lower-case name that can appear in a <c>Host</c> header.</summary>
    public static bool IsHost(string host) =>
        host.Length <= 253 && Uri.CheckHostName(host) == UriHostNameType.Dns && !host.Any(char.IsUpper);

    /// <summary>Parses an address, with a slash as its path; null when requests can't be sent to it.</summary>
    public static Uri? Address(string text) =>
        text.Length <= MaxAddressChars
        && Uri.TryCreate(text, UriKind.Absolute, out var uri)
        && uri.Scheme is "http" or "https"
        && uri.Host.Length > 0
        && uri.Port is >= 1 and <= 65_535
        && uri.UserInfo.Length == 0
        && uri.PathAndQuery == "/"
        && uri.Fragment.Length == 0
        && !text.AsSpan().ContainsAny("\\?#@")
            ? uri
            : null;

    /// <summary>The size of metadata, in bytes of UTF-8.</summary>
    public static int BytesOf(IEnumerable<KeyValuePair<string, string>> metadata) =>
        metadata.Sum(entry => Encoding.UTF8.GetByteCount(entry.Key) + Encoding.UTF8.GetByteCount(entry.Value));

    [GeneratedRegex(@"^[A-Za-z0-9._\-]{1,63}\z")]
    private static partial Regex Id();
}
