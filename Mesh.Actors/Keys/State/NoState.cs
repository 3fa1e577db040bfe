namespace Mesh.Keys;

/// <summary>Placeholder state of services that have only messages or reminders.</summary>
internal sealed class NoState;
