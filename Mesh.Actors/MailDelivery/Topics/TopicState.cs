using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using System.Text.Json.Serialization;
using Mesh.Broadcasting;

namespace Mesh.MailDelivery;

/// <summary>What is stored of a topic's key, or of a page of its subscribers. Pure.</summary>
/// <remarks>
/// Subscribers are in a tree of pages, so that no commit grows with their number. A page that has once been full passes further ones on, by
/// a digit of their hash, and never takes one again: so each subscriber is in one page, and its events and its requests go the same way.
/// </remarks>
internal sealed record TopicState
{
    /// <summary>The most subscribers of a page.</summary>
    public const int PageSize = 128;

    private const int Digits = 16;

    /// <summary>
    /// When the topic's key began, in milliseconds since 1970. If that has lost its state, its pages and its listeners find another time.
    /// </summary>
    [JsonPropertyName("since")]
    public long Since { get; init; }

    /// <summary>The number of the last event; 0 in pages.</summary>
    [JsonPropertyName("number")]
    public long Number { get; init; }

    /// <summary>The keys that have subscribed, each as <c>SERVICE/KEY</c>.</summary>
    [JsonPropertyName("subscribers")]
    public ImmutableList<string> Subscribers { get; init; } = [];

    /// <summary>A bit for each digit that has a page behind this one.</summary>
    [JsonPropertyName("pages")]
    public int Pages { get; init; }

    /// <summary>Whether events go anywhere from here.</summary>
    public bool HasSubscribers() => !Subscribers.IsEmpty || Pages != 0;

    /// <summary>The digits of the pages behind this one.</summary>
    public IEnumerable<int> NextPages() => Enumerable.Range(0, Digits).Where(HasPage);

    /// <summary>Adds a subscriber.</summary>
    /// <param name="subscriber">As <c>SERVICE/KEY</c>.</param>
    /// <param name="depth">The number of pages before this one.</param>
    /// <returns>The state afterwards, and the digit of the page that has to add it instead; null for none.</returns>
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

        var digit = DigitOf(subscriber, depth);
        return (HasPage(digit) ? this : this with { Pages = Pages | (1 << digit) }, digit);
    }

    /// <summary>Removes a subscriber.</summary>
    /// <inheritdoc cref="Subscribe"/>
    public (TopicState After, int? PassTo) Unsubscribe(string subscriber, int depth) =>
        Subscribers.Contains(subscriber) ? (this with { Subscribers = Subscribers.Remove(subscriber) }, null)
        : (this, depth < TopicKey.MaxDepth && DigitOf(subscriber, depth) is var digit && HasPage(digit) ? digit : null);

    private bool HasPage(int digit) => (Pages & (1 << digit)) != 0;

    /// <summary>Part of the stored format: a subscriber is looked for where this has put it.</summary>
    private static int DigitOf(string subscriber, int depth) =>
        (int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(subscriber)) >> (4 * depth)) & 15;
}
