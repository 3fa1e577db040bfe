using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Collects the arguments of a call for which the method has no parameter, and decides whether the method may run without them.</summary>
internal ref struct UnknownArguments
{
    /// <summary>Limits the part of a name that an error repeats.</summary>
    private const int MaxNameLength = 100;

    private List<(string Name, bool IsNull)>? _arguments;

    /// <summary>The call's list of <see cref="DefaultArguments"/>; empty if the call has none.</summary>
    public ReadOnlySpan<byte> Defaults { get; set; }

    /// <summary>Adds an argument, unless it is one of Mesh's own additions, whose names begin with a dollar sign.</summary>
    public void Add(string name, bool isNull)
    {
        if (!name.StartsWith('$'))
        {
            (_arguments ??= []).Add((name, isNull));
        }
    }

    /// <summary>Returns the first argument that differs from the caller's default; null if there is none.</summary>
    public readonly string? FindLost(ContractMethod method)
    {
        if (_arguments is null || method.IsSystem) // Mesh keeps its own methods compatible
        {
            return null;
        }

        var defaults = Defaults.IsEmpty ? null : DefaultArguments.ReadList(Defaults).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, isNull) in _arguments)
        {
            if (!(defaults?.Contains(name) ?? isNull))
            {
                return string.Concat(name.EnumerateRunes().Take(MaxNameLength));
            }
        }

        return null;
    }
}
