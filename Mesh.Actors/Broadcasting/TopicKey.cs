using System.Text;
using Mesh.Identity;
using Mesh.Storage;

namespace Mesh.Broadcasting;

/// <summary>A key of a topic, or one of the pages of its subscribers: a key of the service that runs topics.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Key">Its key.</param>
/// <param name="Page">A hexadecimal digit for each step from the topic's key to the page; empty for that key itself.</param>
internal readonly record struct TopicKey(string Topic, string Key, string Page = "")
{
    /// <summary>The maximum length of <see cref="Page"/>, which is the number of hexadecimal digits in a hash.</summary>
    public const int MaxDepth = 16;

    /// <summary>The service that runs topics. Nodes offer it if one of their services publishes or takes events.</summary>
    public const string Service = "mesh-topics";

    /// <summary>The service that holds the keys of transient topics. Nodes offer it if they declare such a topic.</summary>
    public const string TransientService = "mesh-transient-topics";

    /// <summary>The longest key, in bytes of UTF-8: the topic's name and a page come before it in the key of a request.</summary>
    public const int MaxBytes = 900;

    /// <summary>Says what is wrong with a topic's name or its key, or returns null.</summary>
    public string? Fault() =>
        !NameRules.IsService(Topic)
            ? "the topic name is invalid. It must be 1 to 63 lowercase letters, digits and hyphens, starting with a letter."
        : Key.Length == 0 || Encoding.UTF8.GetByteCount(Key) > MaxBytes
            ? $"the topic key has {Encoding.UTF8.GetByteCount(Key)} bytes. It must be 1 to {MaxBytes} bytes of UTF-8."
        : Key.Contains('\0') ? "the topic key contains the character U+0000, which is not allowed."
        : RequestKey.FaultOf(Key);

    /// <exception cref="ArgumentException">The key is invalid.</exception>
    public static TopicKey Checked(string topic, string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var made = new TopicKey(topic, key);
        return made.Fault() is { } fault ? throw new ArgumentException($"Invalid key for the topic '{topic}': {fault}", nameof(key)) : made;
    }

    /// <summary>Reads what <see cref="ToString"/> has written; null if it is none.</summary>
    public static TopicKey? Parse(string text) => text.Split('/', 2) is [var head, var key]
        && head.Split('~') is { Length: <= 2 } parts
        && new TopicKey(parts[0], key, parts.ElementAtOrDefault(1) ?? "") is var read
        && read.Fault() is null && read.Page.Length <= MaxDepth && read.Page.All(char.IsAsciiHexDigitLower)
            ? read
            : null;

    /// <summary>Returns one of the pages behind this one.</summary>
    public TopicKey Next(int digit) => this with { Page = Page + "0123456789abcdef"[digit] };

    public DurableKey ToDurable() => new(Service, ToString());

    /// <summary><c>orders/anna</c>, and for a page <c>orders~3f/anna</c>.</summary>
    public override string ToString() => Page.Length == 0 ? $"{Topic}/{Key}" : $"{Topic}~{Page}/{Key}";
}
