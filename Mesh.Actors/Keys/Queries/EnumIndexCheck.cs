using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Replaces the index of an enum if it has values that this version would write differently. Thread-safe.</summary>
/// <remarks>
/// An index has the JSON form of each enum value. That form changes with a naming policy, a converter, or a new name for a value, although
/// the stored state stays readable. An enum has few values, so the check visits each distinct value in the index, and computes it again
/// from the state of a few keys. Changes that leave the stored values valid, such as a new member, therefore cause no rebuild.
/// </remarks>
internal sealed class EnumIndexCheck(
    string service, StateIndexes indexes, ActiveIndexes activeIndexes, TimeProvider clock, ThrottledLog log)
{
    private const int MaxValues = 500;
    private const int SampleKeys = 3;
    private const int SampleBytes = 64 * 1024;

    /// <summary>
    /// The time after which a check is repeated. During a rolling upgrade, another version may add values after a check has passed.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<long, TimeSpan> _passedAt = new(); // by the id of the index

    /// <summary>Returns a page of a query, with a limit of keys and of bytes; null if the index is not complete.</summary>
    public delegate Task<KeyPage?> PageReader(KeyQuery query, int limit, int maxBytes);

    public bool HasPassed(IndexStatus index) => _passedAt.ContainsKey(index.Id);

    /// <summary>Checks an index, unless it has passed recently. Returns false if the index has been replaced, or is not complete.</summary>
    public async ValueTask<bool> RunAsync(IndexedMember member, IndexStatus index, PageReader readAsync)
    {
        if (member.Replacement is null || member.Replacement == index.Definition)
        {
            return true;
        }

        // Only one of several concurrent queries repeats a check that has expired.
        var now = clock.Monotonic();
        if (_passedAt.TryGetValue(index.Id, out var passedAt)
            && (now - passedAt < Interval || !_passedAt.TryUpdate(index.Id, now, passedAt)))
        {
            return true;
        }

        var hasPassed = false;
        try
        {
            hasPassed = await CheckValuesAsync(member, index, readAsync).ConfigureAwait(false);
            return hasPassed;
        }
        finally
        {
            if (hasPassed)
            {
                _passedAt[index.Id] = now;
            }
            else
            {
                _passedAt.TryRemove(index.Id, out _);
            }
        }
    }

    private async Task<bool> CheckValuesAsync(IndexedMember member, IndexStatus index, PageReader readAsync)
    {
        var remaining = IndexRange.All(index.Id);
        for (var count = 0; count < MaxValues; count++)
        {
            var query = new KeyQuery(service, TextRange.All, [remaining]) { SortIndex = index.Id };
            if (await readAsync(query, SampleKeys, SampleBytes).ConfigureAwait(false) is not { } page)
            {
                return false;
            }

            if (page.Keys.FirstOrDefault(key => IsOutdated(member, key)) is { } outdated)
            {
                if (activeIndexes.Replace(service, member))
                {
                    log.Of($"{service} {index.Id} outdated").IndexOutdated(member.Name, service, outdated.Position.Key);
                }

                return false;
            }

            if (!page.HasMore)
            {
                break;
            }

            remaining = remaining with { From = IndexRange.GetSuccessor(page.Keys[^1].Position.Value) };
        }

        return true;
    }

    private bool IsOutdated(IndexedMember member, FoundKey key)
    {
        try
        {
            return !member.GetValue(indexes.ReadState(key.State, member)).AsSpan().SequenceEqual(key.Position.Value);
        }
        catch (Exception exception) when (!LackOfMemory.Caused(exception)) // constructors and getters may throw anything
        {
            return false; // a newer version may have written a new member of the enum, which no query of this version asks for
        }
    }
}
