using Microsoft.Extensions.Primitives;

namespace Mesh.Gateway.Events;

/// <summary>The types of events in a stream.</summary>
/// <param name="Pictures">Whether it contains <c>picture</c> events.</param>
/// <param name="Happenings">Whether it contains <c>happening</c> events.</param>
internal readonly record struct EventTypes(bool Pictures, bool Happenings)
{
    internal const string Picture = "picture";
    internal const string Happening = "happening";

    /// <summary>Parses the query's <c>types</c>.</summary>
    /// <param name="values">Types, separated by commas; no value means all types.</param>
    /// <param name="fault">What is wrong, as a sentence; null if nothing is.</param>
    internal static EventTypes Read(StringValues values, out string? fault)
    {
        fault = null;
        if (values.Count == 0)
        {
            return new(true, true);
        }

        var types = default(EventTypes);
        foreach (var type in values.SelectMany(value => (value ?? string.Empty).Split(',', StringSplitOptions.TrimEntries)))
        {
            switch (type)
            {
                case Picture:
                    types = types with { Pictures = true };
                    break;
                case Happening:
                    types = types with { Happenings = true };
                    break;
                default:
                    fault = $"The parameter types contains \"{type}\"; it must be {Picture}, {Happening}, or both separated by a comma.";
                    return default;
            }
        }

        return types;
    }
}
