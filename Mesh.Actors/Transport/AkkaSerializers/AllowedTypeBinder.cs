using System.Runtime.Serialization;
using Akka.Util;
using Newtonsoft.Json.Serialization;

namespace Mesh.Transport;

/// <summary>Translates between the <c>$type</c> names of JSON and the entries of a list. A name never loads a type.</summary>
internal sealed class AllowedTypeBinder(AllowedMessages allowed) : ISerializationBinder
{
    private const int MaxNameLength = 500;

    /// <summary>Creates the error for a type that is not on the list. The remedy's name comes first, because logs shorten the text.</summary>
    public static SerializationException CreateError(string type) => new(
        $"AllowMessages does not list the type {type[..Math.Min(type.Length, MaxNameLength)]}. To send, store or read this type, add it to "
        + "AllowMessages in AddMesh on every node, or bind it to a serializer that mesh.remoting.serializers lists.");

    public Type BindToType(string? assemblyName, string typeName)
    {
        // Most names are their own key, and need no parsing.
        var name = assemblyName is null ? typeName : $"{typeName}, {assemblyName}";
        var type = allowed.Find(name) ?? allowed.Find(TypeKey.Create(TypeKey.Parse(name))) ?? throw CreateError(name);

        // Only the members of its surrogate were checked, and no writer names the type itself.
        return type.IsAssignableTo(typeof(ISurrogated))
            ? throw new SerializationException($"The JSON names {type}, which can be read only through its surrogate.")
            : type;
    }

    public void BindToName(Type serializedType, out string? assemblyName, out string? typeName)
    {
        // C# generates a class for a collection expression. Nobody can list that class, and Newtonsoft.Json cannot read it.
        var type = serializedType.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal) && serializedType.GenericTypeArguments is [var item]
            ? typeof(List<>).MakeGenericType(item)
            : serializedType;
        if (type.IsAssignableTo(typeof(Exception)))
        {
            throw new SerializationException($"A message cannot contain a {type}, because Akka.NET's JSON cannot read it back. Send its text.");
        }

        if (!allowed.Contains(type))
        {
            throw CreateError(type.ToString());
        }

        (assemblyName, typeName) = (type.Assembly.FullName, type.FullName);
    }
}
