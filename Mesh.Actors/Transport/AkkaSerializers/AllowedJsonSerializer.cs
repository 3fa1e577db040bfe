using System.Globalization;
using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Util;
using Mesh.Transport;
using Newtonsoft.Json;

namespace Mesh.Serialization;

/// <summary>Reads and writes Akka.NET's JSON format, but only for the types of <see cref="MeshBuilder.AllowMessages"/>.</summary>
/// <remarks>The manifest is a string that this serializer ignores. For other serializers, Akka.NET loads the type that a manifest names.</remarks>
internal sealed class AllowedJsonSerializer : SerializerWithStringManifest
{
    /// <summary>The maximum nesting of JSON objects and arrays. Akka.NET's own serializer reads no deeper.</summary>
    public const int MaxDepth = 64;

    private readonly AllowedMessages _allowed;
    private readonly Lazy<JsonSerializerSettings> _settings;

    /// <summary>Creates the serializer. Called by Akka.NET, with <c>akka.actor.serialization-settings.json</c>.</summary>
    public AllowedJsonSerializer(ExtendedActorSystem system, Config config)
        : base(system) => (_allowed, _settings) = (AllowedMessages.Get(system), new(() => CreateSettings(config)));

    public override int Identifier => 1;

    public override string Manifest(object o) => string.Empty;

    /// <exception cref="SerializationException">The message contains a type that is not allowed, or is nested too deeply.</exception>
    public override byte[] ToBinary(object obj)
    {
        try
        {
            CheckAllowed(obj);
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            using var writer = new DepthLimitedWriter(text);
            JsonSerializer.CreateDefault(_settings.Value).Serialize(writer, obj);
            return Encoding.UTF8.GetBytes(text.ToString());
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            var error = Explain(exception, $"Cannot write {obj.GetType()} as JSON");
            _allowed.LogWriteFailure(obj.GetType(), error.Message);
            throw error;
        }
    }

    /// <exception cref="SerializationException">The JSON is invalid, names a type that is not allowed, or is nested too deeply.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        var text = Encoding.UTF8.GetString(bytes);
        if (_allowed.IsEmpty)
        {
            // A node without a list gives no input to the JSON parser. The name is only for the error.
            throw AllowedTypeBinder.CreateError(text.Split("\"$type\":\"", 2) is [_, var rest] ? rest.Split('"', 2)[0] : "of this JSON message");
        }

        try
        {
            using var reader = new JsonTextReader(new StringReader(text));
            var message = JsonSerializer.CreateDefault(_settings.Value).Deserialize<object>(reader)
                ?? throw new SerializationException("The JSON contains no message.");
            CheckAllowed(message);
            return message;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            throw Explain(exception, "Cannot read a JSON message");
        }
    }

    /// <summary>Newtonsoft.Json wraps the binder's error, which has the remedy.</summary>
    private static SerializationException Explain(Exception exception, string operation) =>
        exception.GetBaseException() is SerializationException cause
            ? new(cause.Message)
            : new($"{operation}: {exception.GetBaseException().Message}", exception);

    /// <summary>The binder does not see a message without a type name, such as a number. It does see each surrogate.</summary>
    private void CheckAllowed(object message)
    {
        if (!_allowed.Contains(message.GetType()) && (_allowed.IsEmpty || message is not ISurrogated))
        {
            throw AllowedTypeBinder.CreateError(message.GetType().ToString());
        }
    }

    /// <summary>Starts from Akka.NET's settings, which include the application's converters, and replaces the unsafe parts.</summary>
    private JsonSerializerSettings CreateSettings(Config config)
    {
        var settings = new NewtonSoftJsonSerializer(system, config).Settings;
        var akkas = settings.Converters.Last(converter => converter.CanConvert(typeof(ISurrogated)));
        settings.Converters[settings.Converters.IndexOf(akkas)] = new AkkaValueConverter(system);
        if (settings.SerializationBinder is not null)
        {
            _allowed.Log.BinderIgnored(settings.SerializationBinder.GetType());
        }

        settings.SerializationBinder = new AllowedTypeBinder(_allowed);
        settings.ContractResolver = new ReadOnlyDictionaryResolver(settings.ContractResolver!);
        settings.TypeNameHandling = TypeNameHandling.All;
        settings.Formatting = Formatting.None;
        settings.CheckAdditionalContent = true;
        settings.MaxDepth = MaxDepth;
        return settings;
    }

    /// <summary>Newtonsoft.Json limits the depth only when it reads, so a journal could store an event that it cannot recover.</summary>
    private sealed class DepthLimitedWriter(TextWriter text) : JsonTextWriter(text)
    {
        public override void WriteStartObject()
        {
            CheckDepth();
            base.WriteStartObject();
        }

        public override void WriteStartArray()
        {
            CheckDepth();
            base.WriteStartArray();
        }

        private void CheckDepth()
        {
            if (Top >= MaxDepth)
            {
                throw new JsonWriterException($"The message has more than {MaxDepth} levels of nested objects and arrays.");
            }
        }
    }
}
