using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Telemetry;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Repeats the startup check of serializers when they have changed, and raises an alarm if the check fails.</summary>
/// <remarks>The node keeps running, because an application may depend on a serializer that an extension adds on its first use.</remarks>
internal sealed class LateSerializerFeature(NodeContext node, MeshOptions options, IServiceProvider services) : INodeFeature
{
    private object[] _checked = [];
    private ImmutableArray<string> _faults = [];

    public string Name => "serializers";

    public IEnumerable<Alarm> PollAlarms()
    {
        try
        {
            Check(services.GetRequiredService<ActorSystem>());
        }
        catch (InvalidOperationException)
        {
            // Another thread is adding a serializer to Akka.NET's table, or the host has been disposed of. The next poll checks again.
        }

        return _faults.IsEmpty ? [] : [new Alarm("serializer-not-allowed", node.Name, [node.Name], string.Join(' ', _faults))];
    }

    private void Check(ActorSystem system)
    {
        // New configuration replaces the Serialization object, and AddSerializer changes its table.
        object[] current = [system.Serialization, .. SerializerList.IsComplete ? SerializerList.Get(system).Values : []];
        if (current.SequenceEqual(_checked))
        {
            return;
        }

        var faults = SerializationSelfTest.Run(system, NamedSerializers.Find(system, options));
        foreach (var fault in faults.Except(_faults))
        {
            node.Log.LateSerializerFound(fault);
        }

        (_checked, _faults) = (current, faults);
    }
}
