using System.Collections.Immutable;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData.Durable;
using Mesh.Remoting;
using Mesh.Telemetry;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Mesh.Upstreams;

/// <summary>
/// Saves the replicated upstream registrations as files in the directory <c>mesh.http.store</c>. The Akka.NET replicator uses this actor
/// through the protocol of <c>Akka.DistributedData.Durable</c>.
/// </summary>
internal sealed class BucketStore : ReceiveActor
{
    private readonly BucketFiles _files;
    private readonly AkkaSerialization _serialization = Context.System.Serialization;
    private readonly ThrottledLog _log = new(RemotingSetup.LogOf(Context.System), TimeProvider.System);

    /// <summary>Creates the store. Called by Akka.NET.</summary>
    /// <param name="config">The section <c>durable</c> of the replicator's settings.</param>
    public BucketStore(Config config)
    {
        ArgumentNullException.ThrowIfNull(config);
        _files = new BucketFiles(config.GetString("mesh-store"));
        Receive<LoadAll>(_ => OnLoad());
        Receive<Store>(OnStore);
    }

    private void OnLoad()
    {
        var loaded = ImmutableDictionary.CreateBuilder<string, DurableDataEnvelope>();
        foreach (var key in _files.Keys().ToArray())
        {
            try
            {
                var bucket = _files.Read(key);
                loaded[key] = (DurableDataEnvelope)_serialization.Deserialize(bucket.Bytes, bucket.SerializerId, bucket.Manifest);
            }
            catch (Exception fault)
                when (fault is InvalidDataException or SerializationException or ArgumentException or InvalidCastException)
            {
                _log.Of(key).BucketUnreadable(fault.Message);
                _files.SetAside(key);
            }
        }

        if (loaded.Count > 0)
        {
            Sender.Tell(new LoadData(loaded.ToImmutable()));
        }

        Sender.Tell(LoadAllCompleted.Instance);
    }

    private void OnStore(Store store)
    {
        try
        {
            var serializer = _serialization.FindSerializerFor(store.Data);
            var manifest = AkkaSerialization.ManifestFor(serializer, store.Data);
            _files.Write(store.Key, new(serializer.Identifier, manifest, serializer.ToBinary(store.Data)));
            store.Reply?.ReplyTo.Tell(store.Reply.SuccessMessage);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            _log.Of(store.Key).BucketUnwritable(fault.Message);
            store.Reply?.ReplyTo.Tell(store.Reply.FailureMessage);
        }
    }
}
