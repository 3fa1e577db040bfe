using System.Collections.Immutable;
using System.Globalization;
using Akka.Configuration;
using Mesh.Storage.Postgres;

namespace Mesh.Primitives;

/// <summary>Reads typed settings, and collects all errors instead of stopping at the first.</summary>
/// <remarks>An invalid value reads as some valid one, so that reading can continue; the caller discards it.</remarks>
internal sealed class SettingsReader
{
    private readonly ImmutableSortedDictionary<string, Setting> _given;
    private readonly ImmutableSortedDictionary<string, Setting> _defaults;
    private readonly List<string> _faults = [];
    private readonly HashSet<string> _faulty = new(StringComparer.Ordinal);

    /// <param name="config">The deployment's configuration; may already include the reference.</param>
    /// <param name="reference">The default values.</param>
    public SettingsReader(Config config, Config reference) => (_given, _defaults) = (SettingsTree.Leaves(config), SettingsTree.Leaves(reference));

    /// <summary>The errors so far, one sentence each, without duplicates. A URL in the wrong setting loses its password.</summary>
    internal ImmutableArray<string> Faults => [.. _faults.Select(Setting.Printable).Select(PostgresUrl.Redact).Distinct()];

    /// <summary>All settings of the deployment.</summary>
    internal ImmutableSortedDictionary<string, Setting> Given => _given;

    /// <summary>All settings of the reference.</summary>
    internal ImmutableSortedDictionary<string, Setting> Defaults => _defaults;

    /// <summary>Adds an error: the key, the value found and the value wanted.</summary>
    /// <param name="path">The key; an entry of a list has its number behind it.</param>
    /// <param name="found">The value found.</param>
    /// <param name="wanted">What it must be.</param>
    internal void Fault(string path, object? found, string wanted)
    {
        _faulty.Add(path);
        var sentence = $"{path} is {found}; it must be {wanted}.";
        var key = path.EndsWith(']') ? path[..path.LastIndexOf('[')] : path;
        _faults.Add(_given.GetValueOrDefault(key)?.WithOrigin(sentence) ?? sentence);
    }

    /// <summary>Returns the key that has the value: the first one, or the other if the deployment does not set it.</summary>
    internal string EffectivePath(string path, string orElse) => Has(path) ? path : orElse;

    /// <summary>Adds an error that is already a sentence.</summary>
    internal void Fault(string sentence) => _faults.Add(sentence);

    /// <summary>Whether each of these values is valid by itself, so that they can be compared with each other.</summary>
    internal bool AreValid(params ReadOnlySpan<string> paths)
    {
        foreach (var path in paths)
        {
            if (_faulty.Contains(path))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Adds an error if the first duration is longer than the second, and both are valid by themselves.</summary>
    internal void CheckAtMost((string Path, TimeSpan Value) lesser, (string Path, TimeSpan Value) greater)
    {
        if (lesser.Value > greater.Value && AreValid(lesser.Path, greater.Path))
        {
            Fault(lesser.Path, Quantity.Show(lesser.Value), $"at most {greater.Path} ({Quantity.Show(greater.Value)})");
        }
    }

    /// <summary>Reads a text; empty if the value is not one.</summary>
    internal string Text(string path, string wanted = "text", string? orElse = null) =>
        Parse(path, wanted, text => text, orElse) ?? string.Empty;

    /// <summary>Whether the deployment sets this key.</summary>
    internal bool Has(string path) => _given.ContainsKey(path);

    /// <summary>Whether the value of this key does not come from <c>reference.conf</c>.</summary>
    internal bool IsGiven(string path) => Find(path) is { IsDefault: false };

    /// <summary>Reads a whole number within an inclusive range.</summary>
    internal int Number(string path, int least, int most, string? orElse = null) =>
        Within(path, $"a whole number from {least} to {most}", Whole, least, most, orElse) ?? least;

    /// <summary>Reads a whole number within an inclusive range, or null for the given word.</summary>
    internal int? NumberOr(string word, string path, int least, int most, string? orElse = null)
    {
        var number = Parse<int?>(
            path,
            $"{word}, or a whole number from {least} to {most}",
            text => text == word ? int.MinValue : Whole(text) is { } value && value >= least && value <= most ? value : null,
            orElse);
        return number == int.MinValue ? null : number ?? least;
    }

    /// <summary>Reads a number within an inclusive range.</summary>
    internal double Fraction(string path, double least, double most, string? orElse = null) => Within(
        path,
        string.Create(CultureInfo.InvariantCulture, $"a number from {least} to {most}"),
        text => double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value) ? value : null,
        least,
        most,
        orElse) ?? least;

    /// <summary>Reads a number within an inclusive range, or null for the given word.</summary>
    internal double? FractionOr(string word, string path, double least, double most)
    {
        var number = Parse<double?>(
            path,
            string.Create(CultureInfo.InvariantCulture, $"{word}, or a number from {least} to {most}"),
            text => text == word ? double.NaN
                : double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
                    && value >= least && value <= most ? value : null);
        return number is { } found && !double.IsNaN(found) ? found : null;
    }

    /// <summary>Reads a duration within an inclusive range.</summary>
    internal TimeSpan Duration(string path, TimeSpan least, TimeSpan most, string? orElse = null) => Within(
        path,
        $"a duration from {Quantity.Show(least)} to {Quantity.Show(most)}, including the unit",
        Quantity.Duration,
        least,
        most,
        orElse) ?? least;

    /// <summary>Reads a duration within an inclusive range, or null for the given word.</summary>
    /// <remarks>With <paramref name="allowsOff"/>, the word <c>off</c> stands for <see cref="TimeSpan.MaxValue"/>.</remarks>
    internal TimeSpan? DurationOr(string word, string path, TimeSpan least, TimeSpan most, string? orElse = null, bool allowsOff = false)
    {
        var duration = Parse<TimeSpan?>(
            path,
            $"{word}, {(allowsOff ? "off, " : "")}or a duration from {Quantity.Show(least)} to {Quantity.Show(most)}, including the unit",
            text => text == word ? TimeSpan.MinValue
                : allowsOff && text == "off" ? TimeSpan.MaxValue
                : Quantity.Duration(text) is { } value && value >= least && value <= most ? value : null,
            orElse);
        return duration == TimeSpan.MinValue ? null : duration;
    }

    /// <summary>Reads a number of bytes within an inclusive range.</summary>
    internal int Bytes(string path, int least, int most, string? orElse = null) => (int)(Within(
        path,
        $"a size from {Quantity.Show(least)} to {Quantity.Show(most)}",
        Quantity.Bytes,
        least,
        most,
        orElse,
        text => text.EndsWith("KB", StringComparison.Ordinal)
            ? ". KB is ambiguous: write kB for 1,000 bytes, or KiB for 1,024 bytes"
            : string.Empty) ?? least);

    /// <summary>Reads <c>on</c> or <c>off</c>.</summary>
    internal bool Flag(string path, string? orElse = null) => Parse(path, "on or off", OnOrOff, orElse) ?? false;

    /// <summary>Reads <c>on</c> or <c>off</c>; null for the word.</summary>
    internal bool? FlagOr(string word, string path) =>
        word.Equals(Find(path)?.Text, StringComparison.OrdinalIgnoreCase) ? null : Parse(path, $"{word}, on or off", OnOrOff);

    /// <summary>Reads one of the given words.</summary>
    internal string Choice(string path, ImmutableArray<string> words, string? orElse = null) =>
        Parse(path, string.Join(" or ", words), text => words.FirstOrDefault(word => word.Equals(text, StringComparison.OrdinalIgnoreCase)),
            orElse) ?? words[0];

    /// <summary>Reads a list, or a text with comma-separated entries; ignores spaces around them.</summary>
    internal ImmutableArray<string> List(string path)
    {
        var setting = Find(path);
        if (setting?.List is { } list)
        {
            return list;
        }

        if (setting?.Text is { } text)
        {
            return text.Length == 0 ? [] : [.. text.Split(',').Select(entry => entry.Trim())];
        }

        Fault(path, setting, "a list, or one comma-separated string");
        return [];
    }

    /// <summary>Returns the names of the sections below one, sorted; each invalid name is an error.</summary>
    internal IEnumerable<string> SectionsBelow(string section, Func<string, bool> isName, string what, string wanted)
    {
        var depth = SettingsTree.Parts(section).Count();
        var names = _given.Keys
            .Where(path => path.StartsWith(section + ".", StringComparison.Ordinal))
            .Select(path => SettingsTree.Parts(path).ElementAt(depth))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToArray();
        foreach (var name in names.Where(name => !isName(name)))
        {
            Fault($"{section}.{Setting.Show(name)} is not a valid {what}; it must be {wanted}.");
        }

        return names.Where(isName);
    }

    private T? Within<T>(
        string path, string wanted, Func<string, T?> parse, T least, T most, string? orElse = null, Func<string, string>? hint = null)
        where T : struct, IComparable<T> => Parse(
            path,
            wanted,
            text => parse(text) is { } value && value.CompareTo(least) >= 0 && value.CompareTo(most) <= 0 ? value : (T?)null,
            orElse,
            hint);

    private T? Parse<T>(string path, string wanted, Func<string, T?> parse, string? orElse = null, Func<string, string>? hint = null)
    {
        path = orElse is null ? path : EffectivePath(path, orElse);
        var setting = Find(path);
        if (setting?.Text is { } text && parse(text) is { } value)
        {
            return value;
        }

        // ConfigKeyChecker reports a section in place of a value, and a value in place of a section, once and at the right level.
        if (setting is { IsSection: false })
        {
            Fault(path, setting, wanted + hint?.Invoke(setting.Text ?? string.Empty));
        }

        return default;
    }

    /// <summary>Returns the effective value of a key as it was written.</summary>
    internal Setting? Find(string path) => _given.GetValueOrDefault(path) ?? _defaults.GetValueOrDefault(path);

    /// <summary>Parses a flag; returns null for any other text.</summary>
    internal static bool? OnOrOff(string text) =>
        text.ToLowerInvariant() switch { "on" or "true" or "yes" => true, "off" or "false" or "no" => false, _ => null };

    private static int? Whole(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value : null;
}
