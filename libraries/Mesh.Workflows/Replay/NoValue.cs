namespace Mesh.Workflows;

/// <summary>The result type of a sleep, and of a step or a call without a result. No application can ask a race's winner for it.</summary>
internal readonly struct NoValue;
