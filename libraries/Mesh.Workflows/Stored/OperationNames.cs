using System.Globalization;
using System.Text;

namespace Mesh.Workflows;

/// <summary>The names of operations. Within a loop, a name has a prefix such as <c>poll[3]/</c>.</summary>
internal static class OperationNames
{
    private const string RoundEnd = "]/";

    public static string GetRoundPrefix(string loop, long round) =>
        string.Create(CultureInfo.InvariantCulture, $"{loop}[{round}{RoundEnd}");

    /// <summary>Returns the name without the prefixes of loops.</summary>
    public static ReadOnlySpan<char> GetOwnName(string name) =>
        name.LastIndexOf(RoundEnd, StringComparison.Ordinal) is var end and >= 0 ? name.AsSpan(end + RoundEnd.Length) : name;

    /// <summary>Returns whether Mesh has chosen a name, so that no code of the application asks for it.</summary>
    public static bool IsOwnMark(string name) => GetOwnName(name).StartsWith('$');

    /// <summary>Returns the rounds that an operation belongs to, from the outermost loop inward.</summary>
    public static IEnumerable<(string Loop, long Round)> GetRounds(string name)
    {
        for (var end = name.IndexOf(RoundEnd, StringComparison.Ordinal); end > 0;
            end = name.IndexOf(RoundEnd, end + 1, StringComparison.Ordinal))
        {
            var start = name.LastIndexOf('[', end);
            if (start >= 0 && long.TryParse(name.AsSpan((start + 1)..end), CultureInfo.InvariantCulture, out var round))
            {
                yield return (name[..start], round);
            }
        }
    }

    /// <summary>Whether two operations belong to different rounds of one loop.</summary>
    public static bool AreOfDifferentRounds(string first, string second) =>
        GetRounds(first).Zip(GetRounds(second)).Any(pair => pair.First.Loop == pair.Second.Loop && pair.First.Round != pair.Second.Round);

    /// <summary>Returns why a name is invalid; null if it is valid.</summary>
    public static string? Validate(string prefix, string? name)
    {
        if (name is not { Length: > 0 and <= WorkflowLimits.MaxNameLength } || RequestKey.FaultOf(name) is not null
            || name.Any(char.IsControl))
        {
            return $"An operation has an invalid name of {name?.Length ?? 0} characters. A name must have 1 to "
                + $"{WorkflowLimits.MaxNameLength} characters of valid Unicode, and no control characters.";
        }

        if (name[0] == '$' || name.Contains(RoundEnd, StringComparison.Ordinal))
        {
            return $"The name '{name}' is invalid. A name cannot start with '$' or contain '{RoundEnd}'.";
        }

        return Encoding.UTF8.GetByteCount(prefix) + Encoding.UTF8.GetByteCount(name) > WorkflowLimits.MaxFullNameBytes
            ? $"The name '{prefix}{name}' has more than {WorkflowLimits.MaxFullNameBytes} bytes. Give the loops around it shorter names."
            : null;
    }
}
