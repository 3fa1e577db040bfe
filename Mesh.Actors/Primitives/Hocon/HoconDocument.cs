using System.Collections.Immutable;
using Akka.Configuration;

namespace Mesh.Primitives;

/// <summary>The result of parsing a HOCON text.</summary>
/// <param name="Values">Its own values.</param>
/// <param name="Bindings">The keys that it binds to variables.</param>
/// <param name="Faults">Its syntax errors, a sentence each, with the line; with any, nothing else counts.</param>
internal sealed record HoconDocument(Config Values, ImmutableArray<VariableBinding> Bindings, ImmutableArray<string> Faults);

/// <summary>A key whose value is that of an environment variable, if it is set.</summary>
/// <param name="Path">The parts of the key.</param>
/// <param name="Variable">The variable's name.</param>
/// <param name="Origin">The file and line of the key; null for <c>reference.conf</c>.</param>
internal sealed record VariableBinding(ImmutableArray<string> Path, string Variable, string? Origin)
{
    /// <summary>The key, as <see cref="SettingsTree.Leaves"/> writes it.</summary>
    internal string Key => string.Join('.', Path.Select(SettingsTree.Part));
}
