namespace Mesh.TypedServices;

/// <summary>Marks a JSON converter whose values only members of the cluster may choose. A method that takes such a value is internal.</summary>
internal interface IInternalConverter
{
    bool CanConvert(Type typeToConvert);
}
