using System.Collections.Immutable;
using Akka.Actor;

namespace Mesh.Administration;

/// <summary>All current alarms of this node.</summary>
internal sealed record AlarmsChanged(ImmutableArray<Alarm> All) : INoSerializationVerificationNeeded;
