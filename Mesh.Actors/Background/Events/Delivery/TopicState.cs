using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using System.Text.Json.Serialization;
using Mesh.Keys;

namespace Mesh.Background;

/// <summary>The stored state of a topic's key, or of a page of its subscribers. Pure.</summary>
/// <remarks>
/// Subscribers are stored in a tree of pages, so that no commit grows with their number. Once a page has been full, it passes further
/// subscribers to its child pages, selected by a digit of the subscriber's hash, and never accepts a subscriber again. Each subscriber is
/// therefore in one page, and its events and its requests take the same path.
/// </remarks>
internal sealed record TopicState
{
    /// <summary>The maximum number of subscribers in a page.</summary>
    public const int PageSize = 128;

    private const int Digits = 16;

    /// <summary>
    /// When the topic's key was created, in milliseconds since 1970. If that key has lost its state, its pages and its listeners detect the
    /// loss by a different time.
    /// </summary>
    [JsonPropertyName("since")]
    public long Since { get; init; }

    /// <summary>The number of the last event; 0 in pages.</summary>
    [JsonPropertyName("number")]
    public long Number { get; init; }

    /// <summary>The keys that have subscribed, each as <c>SERVICE/KEY</c>.</summary>
    [JsonPropertyName("subscribers")]
    public ImmutableList<string> Subscribers { get; init; } = [];

    /// <summary>A bit for each digit that has a child page.</summary>
    [JsonPropertyName("pages")]
    public int Pages { get; init; }

    /// <summary>Whether this key or page has subscribers or child pages.</summary>
    public bool HasSubscribers() => !Subscribers.IsEmpty || Pages != 0;

    /// <summary>The digits of the child pages.</summary>
    public IEnumerable<int> NextPages() => Enumerable.Range(0, Digits).Where(HasPage);

    /// <summary>Adds a subscriber.</summary>
    /// <param name="subscriber">The subscriber, as <c>SERVICE/KEY</c>.</param>
    /// <param name="depth">The depth of this page in the tree; 0 for the topic's key.</param>
    /// <returns>The new state, and the digit of the child page that must handle the subscriber instead; null for none.</returns>
    public (TopicState After, int? PassTo) Subscribe(string subscriber, int depth)
    {
        if (Subscribers.Contains(subscriber))
        {
            return (this, null);
        }

        if ((Pages == 0 && Subscribers.Count < PageSize) || depth == TopicKey.MaxDepth)
        {
            return (this with { Subscribers = Subscribers.Add(subscriber) }, null);
        }

        var digit = GetDigit(subscriber, depth);
        return (HasPage(digit) ? this : this with { Pages = Pages | (1 << digit) }, digit);
    }

    /// <summary>Removes a subscriber.</summary>
    /// <inheritdoc cref="Subscribe"/>
    public (TopicState After, int? PassTo) Unsubscribe(string subscriber, int depth) =>
        Subscribers.Contains(subscriber) ? (this with { Subscribers = Subscribers.Remove(subscriber) }, null)
        : (this, depth < TopicKey.MaxDepth && GetDigit(subscriber, depth) is var digit && HasPage(digit) ? digit : null);

    private bool HasPage(int digit) => (Pages & (1 << digit)) != 0;

    /// <summary>
    /// Returns the digit of a subscriber's child page. This function is part of the stored format, because lookups must find subscribers
    /// that were stored earlier.
    /// </summary>
    private static int GetDigit(string subscriber, int depth) =>
        (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(subscriber)) >> (4 * depth)) & 15;
}
