namespace Shop;

/// <summary>The exception by which a grain refuses a request. Callers compare the code, and display the message.</summary>
[GenerateSerializer]
public sealed class ShopException(string code, string message) : Exception(message)
{
    [Id(0)]
    public string Code { get; } = code;
}
