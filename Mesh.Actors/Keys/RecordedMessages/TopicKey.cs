using System.Text;
using Mesh.Identity;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Identifies a key of a topic, or a page of its subscribers. Both are keys of the service that runs topics.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="Key">The key within the topic.</param>
/// <param name="Page">A hexadecimal digit for each step from the topic's key to the page; empty for that key itself.</param>
internal readonly record struct TopicKey(string Topic, string Key, string Page = "")
{
    /// <summary>The maximum length of <see cref="Page"/>, which is the number of hexadecimal digits in a hash.</summary>
    public const int MaxDepth = 16;

    /// <summary>The service that runs topics. Nodes offer it if one of their services publishes or takes events.</summary>
    public const string Service = "mesh-topics";

    /// <summary>The service that holds the keys of transient topics. Nodes offer it if they declare such a topic.</summary>
    public const string TransientService = "mesh-transient-topics";

    /// <summary>The maximum size of a key, in bytes of UTF-8. The key of a request also has to hold the topic's name and a page.</summary>
    public const int MaxBytes = 900;

    /// <summary>Returns why the topic's name or the key is invalid; null if both are valid.</summary>
    public string? Validate() =>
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
        var topicKey = new TopicKey(topic, key);
        return topicKey.Validate() is { } error
            ? throw new ArgumentException($"Invalid key for the topic '{topic}': {error}", nameof(key))
            : topicKey;
    }

    /// <summary>Parses the result of <see cref="ToString"/>; null if the text is invalid.</summary>
    public static TopicKey? Parse(string text) => text.Split('/', 2) is [var head, var key]
        && head.Split('~') is { Length: <= 2 } parts
        && new TopicKey(parts[0], key, parts.ElementAtOrDefault(1) ?? "") is var parsed
        && parsed.Validate() is null && parsed.Page.Length <= MaxDepth && parsed.Page.All(char.IsAsciiHexDigitLower)
            ? parsed
            : null;

    /// <summary>Returns the child page for a hexadecimal digit.</summary>
    public TopicKey Next(int digit) => this with { Page = Page + "0123456789abcdef"[digit] };

    public DurableKey ToDurable() => new(Service, ToString());

    /// <summary><c>orders/anna</c>, and for a page <c>orders~3f/anna</c>.</summary>
    public override string ToString() => Page.Length == 0 ? $"{Topic}/{Key}" : $"{Topic}~{Page}/{Key}";
}
