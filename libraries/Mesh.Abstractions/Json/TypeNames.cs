namespace Mesh.TypedServices;

/// <summary>The names of types as people write them in C#, without their namespaces.</summary>
internal static class TypeNames
{
    public static string Of(Type type)
    {
        if (type.IsArray)
        {
            return $"{Of(type.GetElementType()!)}[]";
        }

        if (type.IsByRef)
        {
            return Of(type.GetElementType()!);
        }

        if (Nullable.GetUnderlyingType(type) is { } underlying)
        {
            return $"{Of(underlying)}?";
        }

        var name = type.IsGenericType ? type.Name.Split('`')[0] : type.Name;
        return type is { IsGenericType: true, IsGenericTypeDefinition: false }
            ? $"{name}<{string.Join(", ", type.GenericTypeArguments.Select(Of))}>"
            : name;
    }
}
