using System.Collections.Immutable;
using Mail = Mesh.Storage.Memory.MemoryTables.Mail;

namespace Mesh.Storage.Memory;

/// <summary>The index of the jobs that are free, or become free at their time. Immutable.</summary>
internal sealed class MemoryJobQueue(ImmutableSortedSet<MemoryJobQueue.Place> places)
{
    public static MemoryJobQueue Empty { get; } = new(ImmutableSortedSet.Create<Place>(Comparer<Place>.Create(Compare)));

    /// <summary>Returns the entry of a mailbox; null unless it has only a job that is not started. A parked job is never due.</summary>
    public static Place? FindPlace(DurableKey key, ImmutableList<Mail> mailbox) =>
        mailbox is [{ Message.Tries: >= 0 } mail] && JobRows.IsForWorkers(key.Key, mail.Message.Method)
            ? new(key, mail.IsParked ? mail.Due ?? DateTimeOffset.MaxValue : null, mail.Message.Seq)
            : null;

    public MemoryJobQueue Update(DurableKey key, ImmutableList<Mail> before, ImmutableList<Mail> after)
    {
        var updated = FindPlace(key, before) is { } removed ? places.Remove(removed) : places;
        updated = FindPlace(key, after) is { } added ? updated.Add(added) : updated;
        return updated == places ? this : new(updated);
    }

    /// <summary>Returns the keys in the order in which a <see cref="JobTake"/> takes them.</summary>
    public IEnumerable<DurableKey> Find(string service, JobCursor from, DateTimeOffset now)
    {
        var found = places.IndexOf(new(new(service, ""), from.Due, from.Ready ?? 0));
        var first = found < 0 ? ~found : found;
        return Enumerable.Range(first, places.Count - first)
            .Select(index => places[index])
            .TakeWhile(place => place.Key.Service == service && (from.Due is null ? place.Due is null : place.Due <= now))
            .Select(place => place.Key);
    }

    private static int Compare(Place one, Place other) => one.Key.Service == other.Key.Service
        ? (one.Due, one.Number).CompareTo((other.Due, other.Number))
        : string.CompareOrdinal(one.Key.Service, other.Key.Service);

    internal sealed record Place(DurableKey Key, DateTimeOffset? Due, long Number);
}
