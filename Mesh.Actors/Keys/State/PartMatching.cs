using System.Text.Json.Serialization.Metadata;

namespace Mesh.Keys;

/// <summary>
/// Matches the parts of a key's state before and after a change, so that members unknown to this build move with their part. If a part was
/// certainly deleted, its unknown members are deleted too. If the match is ambiguous, the change must not be stored.
/// </summary>
/// <remarks>
/// The root always matches, and dictionary values match by key unless their ids differ. Anything else matches by its <see cref="StatePart.Id"/>, or by being
/// unchanged. An object that is the value of a member may also change in place, unless it may have moved there from elsewhere.
/// </remarks>
/// <param name="mustBeCertain">Whether to refuse an ambiguous change. Otherwise the ambiguous members are dropped.</param>
internal sealed class PartMatching(Func<bool> mustBeCertain)
{
    private readonly Dictionary<StatePart, StatePart> _former = []; // by the part after the change
    private readonly List<StatePart> _lost = []; // without a successor yet
    private readonly List<StatePart> _new = []; // without a predecessor yet
    private readonly List<(StatePart Before, StatePart Now)> _changed = []; // objects in the same member as before
    private readonly List<StatePart> _displaced = []; // objects that were replaced by an object from elsewhere, or have moved
    private readonly HashSet<StatePart> _matched = []; // the matched parts from before and after the change

    /// <summary>Returns the matching part from before the change; null if the part is new.</summary>
    public StatePart? FindFormer(StatePart part) => _former.GetValueOrDefault(part);

    /// <summary>Matches the parts of a state before and after a change.</summary>
    /// <exception cref="IncompatibleStateException">It is not certain where some unknown members belong.</exception>
    public void Match(StatePart before, StatePart now)
    {
        Join(before, now);
        do
        {
            SeparateMoved();
            while (JoinMoved())
            {
            }
        }
        while (JoinChanged());

        var added = _new.Where(IsUnmatched).ToArray();
        if (_lost.FirstOrDefault(part => IsUnmatched(part) && part.Unknown.Count > 0
            && (_displaced.Contains(part) || added.Any(other => MayMatch(part, other))))
            is { } ambiguous)
        {
            Refuse(ambiguous);
        }
    }

    /// <summary>Records that two parts are the same object, and matches their children.</summary>
    private void Join(StatePart before, StatePart now)
    {
        if (before.Type.Type != now.Type.Type)
        {
            Separate(before, now); // another derived type, whose members may have the same names and other values
            return;
        }

        _former[now] = before;
        _matched.Add(before);
        _matched.Add(now);
        if (before.Type.Kind == JsonTypeInfoKind.Enumerable)
        {
            JoinElements(before.Parts, now.Parts);
        }
        else
        {
            JoinMembers(before.Parts, now.Parts);
        }
    }

    private void JoinMembers(IReadOnlyList<StatePart> before, IReadOnlyList<StatePart> now)
    {
        var rest = new Dictionary<string, StatePart>();
        foreach (var part in before)
        {
            rest[part.Name] = part; // the last duplicate wins, as in the serializer
        }

        foreach (var part in now)
        {
            if (!rest.Remove(part.Name, out var former))
            {
                Add(_new, part);
            }
            else if (part.Id is not null && former.Id is not null && part.Id != former.Id && part.Known != former.Known) // equal ids may differ in their JSON text
            {
                Separate(former, part);
            }
            else if (part.IsEntry || part.Type.Kind != JsonTypeInfoKind.Object || part.Known == former.Known
                || (part.Id is not null && part.Id == former.Id))
            {
                Join(former, part);
            }
            else
            {
                _changed.Add((former, part));
            }
        }

        foreach (var part in rest.Values)
        {
            Add(_lost, part);
        }
    }

    private void JoinElements(IReadOnlyList<StatePart> before, IReadOnlyList<StatePart> now)
    {
        var same = before.GroupBy(part => part.Known).ToDictionary(group => group.Key, group => new Queue<StatePart>(group));
        var rest = new List<StatePart>();
        foreach (var part in now)
        {
            if (same.TryGetValue(part.Known, out var equal) && equal.TryDequeue(out var former))
            {
                Join(former, part);
            }
            else
            {
                rest.Add(part);
            }
        }

        foreach (var equal in before.GroupBy(part => part.Known)
            .Where(group => same[group.Key].Count is var left && left > 0 && left < group.Count()))
        {
            // Some of several elements that are equal for this build remain. If they differ in unknown members, it is ambiguous which ones.
            if (equal.FirstOrDefault(part => part.HasUnknown) is { } ambiguous
                && equal.DistinctBy(part => part.Json.GetRawText()).Count() > 1)
            {
                Refuse(ambiguous);
            }
        }

        var removed = before.Where(part => !_matched.Contains(part)).ToList();
        foreach (var (former, part) in PairByUniqueId(removed, rest))
        {
            Join(former, part);
        }

        foreach (var part in removed.Where(part => !_matched.Contains(part)))
        {
            Add(_lost, part);
        }

        foreach (var part in rest.Where(part => !_matched.Contains(part)))
        {
            Add(_new, part);
        }
    }

    /// <summary>Unpairs an object that seemed changed in place, if it has moved elsewhere, or if its replacement has moved here.</summary>
    private void SeparateMoved()
    {
        var (lost, added) = (
            GetKnownJson(_lost.Concat(_changed.Select(pair => pair.Before))),
            GetKnownJson(_new.Concat(_changed.Select(pair => pair.Now))));
        foreach (var (before, now) in _changed.Where(pair => added.Contains(pair.Before.Known) || lost.Contains(pair.Now.Known)).ToArray())
        {
            _changed.Remove((before, now));
            _displaced.Add(before);
            Separate(before, now);
        }
    }

    /// <summary>Matches the parts that have moved; false if there are none.</summary>
    private bool JoinMoved()
    {
        var (lost, added) = (_lost.Where(IsUnmatched).ToList(), _new.Where(IsUnmatched).ToList());
        var moved = PairByUniqueId(lost, added).ToList();
        if (moved.Count == 0)
        {
            var same = added.GroupBy(part => part.Known).ToDictionary(group => group.Key, group => new Queue<StatePart>(group));
            moved.AddRange(
                from part in lost
                where same.TryGetValue(part.Known, out var equal) && equal.TryPeek(out var other) && MayMatch(part, other)
                select (part, same[part.Known].Dequeue()));
        }

        foreach (var (before, now) in moved.Where(pair => IsUnmatched(pair.Before) && IsUnmatched(pair.Now)))
        {
            Join(before, now);
        }

        return moved.Count > 0;
    }

    /// <summary>Joins objects that have changed in their members; false if there are none.</summary>
    private bool JoinChanged()
    {
        var changed = _changed.ToArray();
        _changed.Clear();
        foreach (var (before, now) in changed)
        {
            if ((before.HasUnknown && _new.Any(part => IsUnmatched(part) && MayMatch(before, part)))
                || _lost.Any(part => (before.HasUnknown || part.HasUnknown) && IsUnmatched(part) && MayMatch(part, now)))
            {
                Refuse(before.HasUnknown ? before : _lost.First(part => part.HasUnknown));
                Separate(before, now);
            }
            else
            {
                Join(before, now);
            }
        }

        return changed.Length > 0;
    }

    /// <summary>Pairs the parts whose type and id occur exactly once on each side.</summary>
    private static IEnumerable<(StatePart Before, StatePart Now)> PairByUniqueId(IEnumerable<StatePart> before, IEnumerable<StatePart> now)
    {
        var known = ById(before);
        return ById(now).Where(pair => known.ContainsKey(pair.Key)).Select(pair => (known[pair.Key], pair.Value));

        static Dictionary<(Type, string), StatePart> ById(IEnumerable<StatePart> parts) => parts
            .Where(part => part.Id is not null)
            .GroupBy(part => (part.Type.Type, part.Id!))
            .Where(same => same.Count() == 1)
            .ToDictionary(same => same.Key, same => same.Single());
    }

    /// <summary>Whether a part before the change may be a part after it, judging by their types, ids and keys.</summary>
    private static bool MayMatch(StatePart before, StatePart now) => before.IsRelatedTo(now)
        && (before.Id is null || now.Id is null || before.Id == now.Id)
        && !(before.IsEntry && now.IsEntry && before.Name != now.Name);

    private static HashSet<string> GetKnownJson(IEnumerable<StatePart> parts) => [.. parts.Select(part => part.Known)];

    private void Refuse(StatePart ambiguous)
    {
        if (mustBeCertain())
        {
            throw IncompatibleStateException.ForNewerVersion(ambiguous);
        }
    }

    private void Separate(StatePart before, StatePart now)
    {
        Add(_lost, before);
        Add(_new, now);
    }

    /// <summary>Adds a part and its descendants, which may have moved without it.</summary>
    private static void Add(List<StatePart> list, StatePart part)
    {
        list.Add(part);
        foreach (var inner in part.Parts)
        {
            Add(list, inner);
        }
    }

    private bool IsUnmatched(StatePart part) => part.Type.Kind == JsonTypeInfoKind.Object && !_matched.Contains(part);
}
