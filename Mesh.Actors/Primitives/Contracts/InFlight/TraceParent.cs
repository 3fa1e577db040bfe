using System.Diagnostics;

namespace Mesh.Contracts;

/// <summary>The recorded attempt that a request belongs to, as a W3C trace context.</summary>
/// <param name="Context">Trace id, span id and trace state.</param>
internal sealed record TraceParent(ActivityContext Context);
