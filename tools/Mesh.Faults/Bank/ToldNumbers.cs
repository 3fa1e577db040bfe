using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Faults.Services;

namespace Mesh.Faults.Bank;

/// <summary>
/// The numbers that anybody was told of each account. They only grow, so an answer is old if it has a smaller one than somebody knew before the
/// question. Thread-safe.
/// </summary>
internal sealed class ToldNumbers
{
    private volatile ConcurrentDictionary<string, ImmutableDictionary<string, Told>>? _told = new(); // null while nothing counts

    /// <summary>The name of the number of transfers to an account.</summary>
    internal static string SentTo(string receiver) => $"sent to {receiver}";

    /// <summary>Returns what is known of an account now.</summary>
    internal Snapshot Of(string key)
    {
        var all = _told;
        return new(all, key, all?.GetValueOrDefault(key) ?? ImmutableDictionary<string, Told>.Empty);
    }

    /// <summary>Called when somebody was told a number of an account.</summary>
    /// <param name="before">What was known when that caller asked.</param>
    /// <param name="name">What the number counts.</param>
    /// <param name="number">The number.</param>
    /// <param name="by">Who told it, and when.</param>
    internal void Add(Snapshot before, string name, long number, string by)
    {
        if (before.All is { } all && all == _told) // otherwise the database has forgotten since
        {
            all.AddOrUpdate(
                before.Key,
                _ => ImmutableDictionary<string, Told>.Empty.Add(name, new(number, by)),
                (_, numbers) => numbers.GetValueOrDefault(name).Number < number ? numbers.SetItem(name, new(number, by)) : numbers);
        }
    }

    /// <summary>Called when somebody was told what an account has. Returns what is older in it than what was known when that caller asked.</summary>
    internal string? Add(Snapshot before, Account account, string by)
    {
        var shown = account.Sent.ToDictionary(one => SentTo(one.Key), one => one.Value);
        shown["reminders"] = account.Reminders;
        foreach (var (sender, number) in account.Received)
        {
            shown[$"received from {sender}"] = number;
        }

        foreach (var (name, number) in shown)
        {
            Add(before, name, number, by);
        }

        var old = before.Numbers.FirstOrDefault(known => shown.GetValueOrDefault(known.Key) < known.Value.Number);
        return old.Key is null || before.All is null || before.All != _told
            ? null
            : $"{before.Key} had told of {old.Value.Number} {old.Key} ({old.Value.By}), and showed {shown.GetValueOrDefault(old.Key)} ({by})";
    }

    /// <summary>Forgets everything, as the database has, and compares nothing until <see cref="Resume"/>.</summary>
    internal void Suspend() => _told = null;

    /// <summary>Compares the questions that are asked from now on.</summary>
    internal void Resume() => _told = new();

    /// <summary>A number that somebody was told.</summary>
    internal readonly record struct Told(long Number, string By);

    /// <summary>What was known of an account at one moment.</summary>
    /// <param name="All">What belongs together until the database forgets.</param>
    /// <param name="Key">The account.</param>
    /// <param name="Numbers">What somebody had been told, by name.</param>
    internal sealed record Snapshot(
        ConcurrentDictionary<string, ImmutableDictionary<string, Told>>? All, string Key, ImmutableDictionary<string, Told> Numbers);
}
