using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Mesh.Membership;

/// <summary>Looks up the roles of a member in a time that does not depend on their number. Thread-safe.</summary>
internal sealed class RoleIndex
{
    // A field of MeshMember would take part in the record's equality, and a copy with other roles would keep the old index.
    private static readonly ConditionalWeakTable<string[], RoleIndex> Cache = new();

    private readonly string[] _values;
    private HashSet<string>? _set;
    private Dictionary<string, string>? _byName;
    private ConcurrentDictionary<string, RoleIndex>? _byPrefix;

    private RoleIndex(string[] values) => _values = values;

    /// <summary>The roles in their original order, without the prefix that was passed to <see cref="After"/>.</summary>
    public ImmutableArray<string> Values => ImmutableCollectionsMarshal.AsImmutableArray(_values);

    /// <summary>Returns the index of an array. Members that share the array share the index.</summary>
    public static RoleIndex Get(ImmutableArray<string> roles) =>
        Cache.GetValue(ImmutableCollectionsMarshal.AsArray(roles) ?? [], static values => new RoleIndex(values));

    public bool Contains(string value) => (_set ??= new(_values)).Contains(value);

    /// <summary>Returns the rest of each role that has a prefix. The result is kept, so the prefix must be a constant.</summary>
    public RoleIndex After(string prefix) => (_byPrefix ??= new()).GetOrAdd(prefix, CreateAfter, _values);

    /// <summary>Returns the text of the first value that has the form <c>NAME:TEXT</c>; null if no value has that name.</summary>
    public string? Find(string name) => (_byName ??= IndexByName()).GetValueOrDefault(name);

    private static RoleIndex CreateAfter(string prefix, string[] values) =>
        new([.. values.Where(value => value.StartsWith(prefix, StringComparison.Ordinal)).Select(value => value[prefix.Length..])]);

    private Dictionary<string, string> IndexByName()
    {
        var byName = new Dictionary<string, string>();
        foreach (var value in _values)
        {
            if (value.Split(':', 2) is [var name, var text])
            {
                byName.TryAdd(name, text);
            }
        }

        return byName;
    }
}
