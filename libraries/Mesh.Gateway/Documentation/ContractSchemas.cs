using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Mesh.TypedServices;
using Microsoft.OpenApi;

namespace Mesh.Gateway.Documentation;

/// <summary>Describes the JSON of C# types. Each class gets a name in the document, by which clients name theirs.</summary>
/// <remarks>
/// Arguments may omit more members than results. A class that both have, and whose members differ between them, has two schemas, and the name of the one for
/// arguments ends with <c>Input</c>. Results are described first, so that their classes are known.
/// </remarks>
/// <param name="document">The document.</param>
/// <param name="options">How the types are written.</param>
internal sealed class ContractSchemas(OpenApiDocument document, JsonSerializerOptions options)
{
    private readonly Dictionary<(Type Type, bool IsInput), string> _names = [];
    private readonly NullabilityInfoContext _nullability = new();

    /// <summary>Returns the schema of a type.</summary>
    internal IOpenApiSchema Of(Type type) => Of(type, default);

    /// <summary>Returns the schema of what a method returns, or of the items of its stream.</summary>
    internal IOpenApiSchema OfResult(ContractMethod method) =>
        OfPlace(method.ResultType!, new(_nullability.Create(method.Info.ReturnParameter).GenericTypeArguments[0]));

    /// <summary>Returns the schema of an argument.</summary>
    /// <param name="method">The method.</param>
    /// <param name="parameter">Its parameter.</param>
    /// <param name="isInQuery">Whether it is passed in the query, which can't express null.</param>
    internal IOpenApiSchema OfArgument(ContractMethod method, ContractParameter parameter, bool isInQuery)
    {
        var place = new SchemaPlace(_nullability.Create(method.Info.GetParameters()[parameter.Position]), IsInput: true);
        return isInQuery ? Of(JsonMembers.WithoutNull(parameter.Type) ?? parameter.Type, place) : OfPlace(parameter.Type, place);
    }

    /// <summary>Returns the schema of an object with these members.</summary>
    internal static OpenApiSchema Object(IEnumerable<(string Name, IOpenApiSchema Schema, bool IsRequired)> members)
    {
        var all = members.ToArray();
        return new OpenApiSchema
        {
            Type = JsonSchemaType.Object,
            Properties = all.ToDictionary(member => member.Name, member => member.Schema),
            Required = all.Where(member => member.IsRequired).Select(member => member.Name).ToHashSet(),
        };
    }

    /// <summary>Returns the schema of a value, or of null where its place allows that.</summary>
    private IOpenApiSchema OfPlace(Type type, in SchemaPlace place) => place.HasNull ? WithNull(Of(type, place)) : Of(type, place);

    private IOpenApiSchema Of(Type type, in SchemaPlace place)
    {
        if (JsonMembers.WithoutNull(type) is { } value)
        {
            return WithNull(Of(value, place));
        }

        var json = options.GetTypeInfo(type);
        return json.Kind switch
        {
            JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary when !HasItself(json) => OfCollection(json, place),
            JsonTypeInfoKind.None => ValueSchema.Of(json, place.Numbers ?? options.NumberHandling),
            JsonTypeInfoKind.Union => new OpenApiSchema(), // only a computed member can be a union
            _ => Named(json, place.IsInput && Differs(type, [])),
        };
    }

    private OpenApiSchema OfCollection(JsonTypeInfo json, in SchemaPlace place)
    {
        var element = OfPlace(json.ElementType!, place.OfElements(json));
        return json.Kind == JsonTypeInfoKind.Enumerable
            ? new OpenApiSchema { Type = JsonSchemaType.Array, Items = element }
            : new OpenApiSchema { Type = JsonSchemaType.Object, AdditionalProperties = element };
    }

    /// <summary>
    /// Whether a collection is among its own elements, as in <c>class Tree : List&lt;Tree&gt;</c>: its schema needs a name to be finite.
    /// </summary>
    private bool HasItself(JsonTypeInfo collection)
    {
        var known = new HashSet<Type>();
        for (var next = collection.ElementType; next is not null;)
        {
            var element = JsonMembers.TypeOf(options, next);
            if (element.Type == collection.Type)
            {
                return true;
            }

            next = known.Add(element.Type) ? element.ElementType : null;
        }

        return false;
    }

    /// <summary>Adds null to the values. An enumeration or a class can't have it among its own.</summary>
    private static OpenApiSchema WithNull(IOpenApiSchema schema)
    {
        if (schema is OpenApiSchema { OneOf: [.., OpenApiSchema { Type: JsonSchemaType.Null }] } already)
        {
            return already;
        }

        if (schema is OpenApiSchema { Enum: null or { Count: 0 }, OneOf: null or { Count: 0 } } simple)
        {
            simple.Type |= JsonSchemaType.Null; // a schema without a type has null already
            return simple;
        }

        return new OpenApiSchema { OneOf = [schema, new OpenApiSchema { Type = JsonSchemaType.Null }] };
    }

    private OpenApiSchemaReference Named(JsonTypeInfo json, bool isInput)
    {
        if (!_names.TryGetValue((json.Type, isInput), out var name))
        {
            name = _names[(json.Type, isInput)] = NewNameOf(json.Type, IsSecond(json.Type, isInput)); // before its members, which may refer to it
            document.AddComponent<IOpenApiSchema>(name, json switch
            {
                { Kind: not JsonTypeInfoKind.Object } => OfCollection(json, new(Annotated: null, isInput)),
                { PolymorphismOptions: { } derived } => OneOf(json, derived, isInput),
                _ => Object(MembersOf(json, isInput)),
            });
        }

        return new OpenApiSchemaReference(name, document);
    }

    private IEnumerable<(string Name, IOpenApiSchema Schema, bool IsRequired)> MembersOf(JsonTypeInfo json, bool isInput) => json.Properties
        .Where(member => !member.IsExtensionData && Has(member, isInput))
        .Select(member => (member.Name, OfMember(json, member, isInput), IsRequired(json, member, isInput)));

    private IOpenApiSchema OfMember(JsonTypeInfo owner, JsonPropertyInfo member, bool isInput)
    {
        var numbers = member.NumberHandling ?? owner.NumberHandling;
        var annotated = member.AttributeProvider is PropertyInfo property ? _nullability.Create(property) : null;
        var schema = member.CustomConverter is not null && !member.PropertyType.IsEnum
            ? new OpenApiSchema()
            : Of(member.PropertyType, new(annotated, isInput, numbers));
        return !member.PropertyType.IsValueType && (isInput ? member.IsSetNullable : member.IsGetNullable) ? WithNull(schema) : schema;
    }

    private static bool Has(JsonPropertyInfo member, bool isInput) => isInput ? JsonMembers.IsRead(member) : member.Get is not null;

    /// <summary>Results have all members, except those that an attribute omits. Callers may omit members that have a default.</summary>
    private static bool IsRequired(JsonTypeInfo owner, JsonPropertyInfo member, bool isInput) => !isInput
        ? !InitialValues.MayBeLeftOut(owner, member)
        : member.IsRequired || member.AssociatedParameter is { HasDefaultValue: false, IsNullable: false };

    /// <summary>Whether a schema needs another name than that of its type, because results have the type as well.</summary>
    private bool IsSecond(Type type, bool isInput) => isInput && _names.ContainsKey((type, false));

    /// <summary>Whether a type has other members in arguments than in results, or others that are required.</summary>
    private bool Differs(Type declared, HashSet<Type> known)
    {
        var json = JsonMembers.TypeOf(options, declared);
        if (!known.Add(json.Type))
        {
            return false;
        }

        return (json.ElementType is { } element && Differs(element, known))
            || json.Properties.Any(
                member => Has(member, true) != Has(member, false) || IsRequired(json, member, true) != IsRequired(json, member, false)
                || member.IsSetNullable != member.IsGetNullable || Differs(member.PropertyType, known))
            || (json.PolymorphismOptions?.DerivedTypes.Any(derived => Differs(derived.DerivedType, known)) ?? false);
    }

    /// <summary>
    /// One of several classes, distinguished by the discriminator property. An instance of the base class lacks that property, so the
    /// document can't declare a discriminator if there may be one.
    /// </summary>
    private OpenApiSchema OneOf(JsonTypeInfo json, JsonPolymorphismOptions derived, bool isInput)
    {
        var kinds = derived.DerivedTypes
            .Where(kind => kind.TypeDiscriminator is not null)
            .Select(kind => (Kind: $"{kind.TypeDiscriminator}", Schema: Kind(json.Type, kind, derived.TypeDiscriminatorPropertyName, isInput)))
            .ToArray();
        if (!json.Type.IsAbstract && !derived.DerivedTypes.Any(kind => kind.DerivedType == json.Type && kind.TypeDiscriminator is not null))
        {
            // A value must match exactly one branch, and a derived value has all members of its base.
            var baseBranch = Object(MembersOf(json, isInput));
            baseBranch.Not = new OpenApiSchema { Required = new HashSet<string> { derived.TypeDiscriminatorPropertyName } };
            return new OpenApiSchema { OneOf = [baseBranch, .. kinds.Select(kind => kind.Schema)] };
        }

        return new OpenApiSchema
        {
            OneOf = [.. kinds.Select(kind => kind.Schema)],
            Discriminator = new OpenApiDiscriminator
            {
                PropertyName = derived.TypeDiscriminatorPropertyName,
                Mapping = kinds.ToDictionary(kind => kind.Kind, kind => kind.Schema),
            },
        };
    }

    private OpenApiSchemaReference Kind(Type baseType, JsonDerivedType kind, string discriminator, bool isInput)
    {
        var name = NewNameOf(kind.DerivedType, IsSecond(baseType, isInput));
        document.AddComponent<IOpenApiSchema>(name, new OpenApiSchema()); // so that none of its members takes the name
        var named = kind.TypeDiscriminator is int number
            ? new OpenApiSchema { Type = JsonSchemaType.Integer, Enum = [JsonValue.Create(number)] }
            : new OpenApiSchema { Type = JsonSchemaType.String, Enum = [JsonValue.Create((string)kind.TypeDiscriminator!)] };
        document.Components!.Schemas![name] =
            Object(MembersOf(options.GetTypeInfo(kind.DerivedType), isInput).Prepend((discriminator, named, true)));
        return new OpenApiSchemaReference(name, document);
    }

    /// <summary>Returns the name of a class, with a number if another one has it.</summary>
    private string NewNameOf(Type type, bool isSecond)
    {
        var plain = Plain(type) + (isSecond ? "Input" : "");
        var (name, taken) = (plain, document.Components?.Schemas);
        for (var number = 2; _names.ContainsValue(name) || taken?.ContainsKey(name) == true; number++)
        {
            name = $"{plain}{number}";
        }

        return name;
    }

    private static string Plain(Type type) =>
        type.IsArray ? $"ArrayOf{Plain(type.GetElementType()!)}"
        : type.IsGenericType ? type.Name.Split('`')[0] + "Of" + string.Join("And", type.GenericTypeArguments.Select(Plain))
        : type.Name;
}
