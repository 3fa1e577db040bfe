namespace Mesh.Inspection;

/// <summary>Represents one argument value in a command call.</summary>
/// <param name="Name">The name of the argument, not its switch.</param>
/// <param name="Value">The value as the user entered it.</param>
public sealed record ArgumentValue(string Name, string Value);
