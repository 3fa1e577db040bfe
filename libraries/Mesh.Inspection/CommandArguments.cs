using System.Collections.Frozen;
using System.Collections.Immutable;

namespace Mesh.Inspection;

/// <summary>Holds the validated argument values of one command call, with defaults applied. This class is immutable.</summary>
public sealed class CommandArguments
{
    private readonly FrozenDictionary<string, ImmutableArray<string>> _values;

    private CommandArguments(FrozenDictionary<string, ImmutableArray<string>> values) => _values = values;

    /// <summary>Returns the value of an argument, or null if the argument was omitted and has no default.</summary>
    public string? Value(string name) => Values(name) is [var first, ..] ? first : null;

    /// <summary>Returns all values of an argument, in the order that the user gave them.</summary>
    /// <exception cref="ArgumentException">The command has no argument of that name.</exception>
    public ImmutableArray<string> Values(string name) => _values.TryGetValue(name, out var values)
        ? values
        : throw new ArgumentException($"The command has no argument \"{name}\".", nameof(name));

    /// <summary>Determines whether a flag is set, or whether any other argument has a value.</summary>
    public bool Has(string name) => !Values(name).IsEmpty;

    /// <summary>Returns the value of an argument that is mandatory or has a default.</summary>
    public string Required(string name) => Value(name)
        ?? throw new ArgumentException(
            $"The optional argument \"{name}\" has no value. Use Value instead of Required to read it.", nameof(name));

    /// <summary>Validates the given values and binds them to the command's arguments. Returns null if there are errors.</summary>
    /// <param name="command">The command that is called.</param>
    /// <param name="given">The values from the caller, in order.</param>
    /// <param name="faults">Receives one sentence for each error. The array is empty if binding succeeds.</param>
    public static CommandArguments? Bind(
        CommandDescription command, IReadOnlyCollection<ArgumentValue> given, out ImmutableArray<string> faults)
    {
        faults = [.. Unknown(command, given), .. command.Arguments.SelectMany(a => FaultsOf(a, given))];
        return faults.IsEmpty
            ? new(command.Arguments.ToFrozenDictionary(a => a.Name, a => ValuesOf(a, given), StringComparer.Ordinal))
            : null;
    }

    private static IEnumerable<string> Unknown(CommandDescription command, IEnumerable<ArgumentValue> given) => given
        .Select(value => value.Name)
        .Distinct(StringComparer.Ordinal)
        .Except(command.Arguments.Select(a => a.Name), StringComparer.Ordinal)
        .Select(name => command.Arguments.IsEmpty
            ? $"Unknown argument \"{name}\". This command takes no arguments."
            : $"Unknown argument \"{name}\". This command takes {Names(command)}.");

    private static string Names(CommandDescription command) =>
        string.Join(", ", command.Arguments.Select(a => a.Name));

    private static IEnumerable<string> FaultsOf(ArgumentDefinition argument, IEnumerable<ArgumentValue> given)
    {
        var count = given.Count(value => value.Name == argument.Name);
        var lacksAlternative = argument.Alternative is { } alternative && !given.Any(value => value.Name == alternative);
        if (count == 0 && (argument.Mandatory || lacksAlternative))
        {
            yield return $"{argument.Label} is missing: {argument.Description}";
        }

        if (count > 1 && !argument.AllowMultiple)
        {
            yield return $"{argument.Label} is given {count} times. Give it only once.";
        }
    }

    private static ImmutableArray<string> ValuesOf(ArgumentDefinition argument, IEnumerable<ArgumentValue> given)
    {
        ImmutableArray<string> values = [.. given.Where(v => v.Name == argument.Name).Select(v => v.Value)];
        return values.IsEmpty && argument.Default is { } absent ? [absent] : values;
    }
}
